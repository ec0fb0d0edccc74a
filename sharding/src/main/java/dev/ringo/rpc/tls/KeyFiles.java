package dev.ringo.rpc.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** The contents of {@code tls.crt}, {@code tls.key} and {@code ca.crt}. */
record KeyFiles(Path directory, String certificate, String key, String authorities) {

  static final String CERTIFICATE = "tls.crt";
  static final String KEY = "tls.key";
  static final String AUTHORITIES = "ca.crt";

  private static final List<String> USES = List.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
  private static final char[] NO_PASSWORD = {};

  static KeyFiles read(Path directory) throws IOException {
    return new KeyFiles(
        directory,
        text(directory.resolve(CERTIFICATE)),
        text(directory.resolve(KEY)),
        text(directory.resolve(AUTHORITIES)));
  }

  private static String text(Path file) throws IOException {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (NoSuchFileException e) {
      throw new IOException(file + " is missing", e);
    } catch (IOException e) {
      throw new IOException(file + " cannot be read: " + e.getMessage(), e);
    }
  }

  /**
   * The contents as objects.
   *
   * @param certificate of the node itself, which comes first
   * @param context with the key and the trusted CAs
   * @param expiry when the certificate, an intermediate one or their CA expires
   */
  record Loaded(
      KeyFiles files,
      X509Certificate certificate,
      PrivateKey key,
      SSLContext context,
      Instant expiry) {}

  /** Parses the contents. The exception names the invalid file. */
  Loaded load() throws IOException {
    List<X509Certificate> chain = certificates(CERTIFICATE, certificate);
    check(chain.get(0));
    PrivateKey privateKey = privateKey(chain.get(0));
    try {
      KeyStore own = Trust.emptyStore();
      own.setKeyEntry("node", privateKey, NO_PASSWORD, chain.toArray(Certificate[]::new));
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(own, NO_PASSWORD);
      SSLContext context = SSLContext.getInstance("TLS");
      List<X509Certificate> trusted = certificates(AUTHORITIES, authorities);
      context.init(keys.getKeyManagers(), Trust.managers(trusted), null);
      return new Loaded(this, chain.get(0), privateKey, context, expiryOf(chain, trusted));
    } catch (GeneralSecurityException e) {
      throw new IOException(directory + ": " + e.getMessage(), e);
    }
  }

  /** Follows the chain up to a trusted issuer, which may be listed again after a renewal. */
  private static Instant expiryOf(List<X509Certificate> chain, List<X509Certificate> trusted) {
    if (chain.isEmpty()) {
      return Instant.MAX;
    }
    X509Certificate first = chain.get(0);
    Instant ofIssuers =
        trusted.stream()
            .filter(ca -> ca.getSubjectX500Principal().equals(first.getIssuerX500Principal()))
            .map(ca -> ca.getNotAfter().toInstant())
            .max(Instant::compareTo)
            .orElseGet(() -> expiryOf(chain.subList(1, chain.size()), trusted));
    return Collections.min(List.of(first.getNotAfter().toInstant(), ofIssuers));
  }

  private List<X509Certificate> certificates(String file, String text) throws IOException {
    try {
      return Pem.certificates(text);
    } catch (IOException e) {
      throw new IOException(directory.resolve(file) + ": " + e.getMessage(), e);
    }
  }

  private void check(X509Certificate leaf) throws IOException {
    Path file = directory.resolve(CERTIFICATE);
    try {
      leaf.checkValidity();
      List<String> uses = leaf.getExtendedKeyUsage();
      if (uses != null && !uses.containsAll(USES)) {
        throw new IOException(
            file
                + ": nodes connect to each other, so its extended key usage must include both"
                + " serverAuth and clientAuth, or be absent");
      }
    } catch (CertificateExpiredException e) {
      throw new IOException(
          file + " expired at " + leaf.getNotAfter().toInstant() + ": replace it", e);
    } catch (CertificateNotYetValidException e) {
      throw new IOException(
          "%s is not valid before %s: check this machine's clock"
              .formatted(file, leaf.getNotBefore().toInstant()),
          e);
    } catch (GeneralSecurityException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
  }

  private PrivateKey privateKey(X509Certificate leaf) throws IOException {
    Path file = directory.resolve(KEY);
    PrivateKey found;
    try {
      found = Pem.privateKey(key, leaf.getPublicKey());
    } catch (IOException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
    if (!Pem.matches(found, leaf)) {
      throw new IOException(file + " is not the key of " + CERTIFICATE);
    }
    return found;
  }
}
