package dev.ringo.rpc.tls;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * A second certificate for the HTTP and S3 ports, from any CA. The ports between nodes neither
 * present nor trust it. It is reloaded like the node's {@link Certificates}. Thread-safe.
 */
public final class PublicCertificate {

  private static final Map<Settings, PublicCertificate> INSTANCES = new ConcurrentHashMap<>();

  private record Settings(List<Path> files, String directory, String host) {}

  private final Settings settings;
  private final Reloadable<CertifiedKey> key;

  /** The keys of {@link #context}, which is kept so that sessions resume. */
  private List<CertifiedKey> keys = List.of();

  private SSLContext context;

  private PublicCertificate(Settings settings) {
    this.settings = settings;
    this.key = new Reloadable<>(settings.files(), this::parse);
  }

  /**
   * Returns the certificate of {@code ringo.http.tls}; empty if none is set.
   *
   * @throws IllegalArgumentException if a setting or file is missing or wrong; the message names it
   */
  public static Optional<PublicCertificate> of(Config config) {
    String chain = config.getString("ringo.http.tls.certificate");
    String key = config.getString("ringo.http.tls.key");
    if (chain.isEmpty() && key.isEmpty()) {
      return Optional.empty();
    }
    if (chain.isEmpty() || key.isEmpty()) {
      throw new IllegalArgumentException(
          "set both ringo.http.tls.certificate and ringo.http.tls.key, or neither");
    }
    String directory = config.getString("ringo.tls.directory");
    if (directory.isEmpty()) {
      throw new IllegalArgumentException(
          "ringo.http.tls.certificate needs a node with TLS: remove --insecure, or add --tls DIR");
    }
    String host = config.getString("akka.remote.artery.canonical.hostname");
    Settings settings = new Settings(List.of(Path.of(chain), Path.of(key)), directory, host);
    return Optional.of(INSTANCES.computeIfAbsent(settings, PublicCertificate::new));
  }

  private CertifiedKey parse(List<PemFile> files, boolean isRenewal) throws IOException {
    CertifiedKey found = CertifiedKey.parse(files.get(0).onlyCertificates(), files.get(1));
    // An expired certificate must not keep a node's replicas down. The health reports it.
    if (isRenewal) {
      found.requireValidNow();
    }
    if (found.hostNames().stream().allMatch(settings.host()::equalsIgnoreCase)) {
      throw new IOException(
          ("%s needs a DNS name besides --host %s, which keeps the node's own certificate: add a"
                  + " name, or use the IP address as --host")
              .formatted(found.file().path(), settings.host()));
    }
    return found;
  }

  /**
   * Returns an engine that presents this certificate to a client that asks for one of its names,
   * and the node's certificate to any other.
   */
  public synchronized SSLEngine forClients() {
    CertifiedKey node = Certificates.in(Path.of(settings.directory())).key();
    List<CertifiedKey> now = List.of(node, key.current());
    if (!now.equals(keys)) {
      context = new SniKeyManager(node, now.get(1), settings.host()).newContext();
      keys = now;
    }
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    return engine;
  }

  /** Returns the earliest expiry in the chain in use. Reads no file. */
  public Instant expiry() {
    return key.loaded().expiry(List.of());
  }

  /** Returns its names, like {@link Certificates#hostNames}. */
  public List<String> hostNames() {
    return key.loaded().hostNames();
  }

  /** Loads the files if they have changed. Blocks. */
  public void reload() {
    key.reload();
  }
}
