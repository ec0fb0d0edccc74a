package dev.ringo.rpc.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * The contents of {@code tls.crt}, {@code tls.key} and {@code ca.crt}.
 *
 * @param context with the key and the trusted CAs
 * @param expiry when the certificate, an intermediate one or their CA expires
 */
record KeyFiles(CertifiedKey key, SSLContext context, Instant expiry) {

  static final String CERTIFICATE = "tls.crt";
  static final String KEY = "tls.key";
  static final String AUTHORITIES = "ca.crt";

  private static final List<String> USES = List.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
  private static final char[] NO_PASSWORD = {};

  static List<Path> paths(Path directory) {
    return Stream.of(CERTIFICATE, KEY, AUTHORITIES).map(directory::resolve).toList();
  }

  /** Parses the files of {@link #paths}. The exception names the invalid one. */
  static KeyFiles parse(List<PemFile> files) throws IOException {
    CertifiedKey key = CertifiedKey.parse(files.get(0), files.get(1));
    key.requireValidNow();
    try {
      List<String> uses = key.leaf().getExtendedKeyUsage();
      if (uses != null && !uses.containsAll(USES)) {
        throw new IOException(
            key.file().path()
                + ": nodes connect to each other, so its extended key usage must include both"
                + " serverAuth and clientAuth, or be absent");
      }
      KeyStore own = Trust.emptyStore();
      own.setKeyEntry("node", key.key(), NO_PASSWORD, key.chain().toArray(Certificate[]::new));
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(own, NO_PASSWORD);
      SSLContext context = SSLContext.getInstance("TLS");
      List<X509Certificate> trusted = files.get(2).certificates();
      context.init(keys.getKeyManagers(), Trust.managers(trusted), null);
      return new KeyFiles(key, context, key.expiry(trusted));
    } catch (GeneralSecurityException e) {
      throw new IOException(key.file().path() + ": " + e.getMessage(), e);
    }
  }
}
