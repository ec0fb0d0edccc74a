package dev.ringo.rpc.tls;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * The key and the certificates of a directory, for all ports of a node. New connections use changed
 * files; open ones continue. Invalid files are refused, and the last valid ones stay in use.
 * Thread-safe.
 */
public final class Certificates {

  /** The instances by directory, shared by all ports of a process. */
  private static final Map<Path, Certificates> BY_DIRECTORY = new ConcurrentHashMap<>();

  /**
   * The key with which this node signs.
   *
   * @param chain the node's certificate and the intermediate ones, in PEM
   */
  public record Signer(String chain, PrivateKey key) {

    public byte[] sign(byte[] text) {
      try {
        return Signatures.sign(key, text);
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("the key of this node cannot sign", e);
      }
    }
  }

  private final Reloadable<KeyFiles> files;

  private Certificates(Path directory) {
    files =
        new Reloadable<>(KeyFiles.paths(directory), (found, isRenewal) -> KeyFiles.parse(found));
  }

  /** Returns the certificates in {@code ringo.tls.directory}; empty without encryption. */
  public static Optional<Certificates> of(Config config) {
    String directory = config.getString("ringo.tls.directory");
    return directory.isEmpty() ? Optional.empty() : Optional.of(in(Path.of(directory)));
  }

  /**
   * Returns the certificates of a directory.
   *
   * @throws IllegalArgumentException if a file is missing or wrong; the message names it
   */
  public static Certificates in(Path directory) {
    return BY_DIRECTORY.computeIfAbsent(directory.toAbsolutePath(), Certificates::new);
  }

  /** Returns an engine for a connection of a client that has no certificate. */
  public SSLEngine forClients() {
    SSLEngine engine = context().createSSLEngine();
    engine.setUseClientMode(false);
    return engine;
  }

  /** Returns an engine for a connection from another node, which has to have a certificate. */
  public SSLEngine fromNode() {
    SSLEngine engine = forClients();
    engine.setNeedClientAuth(true);
    return engine;
  }

  /** Returns an engine for a connection to another node, which can resume an earlier session. */
  public SSLEngine toNode(String host, int port) {
    SSLEngine engine = context().createSSLEngine(host, port);
    engine.setUseClientMode(true);
    return engine;
  }

  /** Returns the current certificate. */
  public X509Certificate certificate() {
    return key().leaf();
  }

  /** Returns when the certificate in use or one of its issuers expires. Reads no file. */
  public Instant expiry() {
    return files.loaded().expiry();
  }

  /**
   * Returns the DNS names of the certificate in use, or else its common name, in lower case. Reads
   * no file.
   */
  public List<String> hostNames() {
    return files.loaded().key().hostNames();
  }

  public Signer signer() {
    CertifiedKey now = key();
    return new Signer(now.file().text(), now.key());
  }

  /** Returns a context with the current key and trusted CAs. */
  public SSLContext context() {
    return files.current().context();
  }

  CertifiedKey key() {
    return files.current().key();
  }

  /** Loads the files if they have changed. Blocks. */
  public void reload() {
    files.reload();
  }
}
