package dev.ringo.rpc.tls;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key and the certificates of a directory, for all ports of a node. New connections use changed
 * files; open ones continue. Invalid files are refused, and the last valid ones stay in use.
 * Thread-safe.
 */
public final class Certificates {

  private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);
  private static final long RELOAD_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  /** The type of a subject alternative name that is a host name (RFC 5280). */
  private static final int DNS_NAME = 2;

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

  private final Path directory;
  private volatile KeyFiles.Loaded loaded;
  private volatile long checkedNanos = System.nanoTime();

  /**
   * The problem at the last check. Logged only if it persists: a file may have been half written.
   */
  private String problem = "";

  private String loggedProblem = "";

  private Certificates(Path directory) {
    this.directory = directory;
    try {
      this.loaded = KeyFiles.read(directory).load();
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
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
    return current().certificate();
  }

  /** Returns when the certificate in use or one of its issuers expires. Reads no file. */
  public Instant expiry() {
    return loaded.expiry();
  }

  /**
   * Returns the DNS names of the certificate in use, or else its common name, in lower case. Reads
   * no file.
   */
  public List<String> hostNames() {
    X509Certificate certificate = loaded.certificate();
    try {
      List<?> names =
          Stream.ofNullable(certificate.getSubjectAlternativeNames())
              .flatMap(Collection::stream)
              .filter(name -> name.get(0).equals(DNS_NAME))
              .map(name -> name.get(1))
              .toList();
      return (names.isEmpty() ? commonNames(certificate) : names.stream())
          .map(name -> name.toString().toLowerCase(Locale.ROOT))
          .toList();
    } catch (GeneralSecurityException | InvalidNameException e) {
      // No client accepts a malformed name either.
      return List.of();
    }
  }

  private static Stream<?> commonNames(X509Certificate certificate) throws InvalidNameException {
    LdapName subject = new LdapName(certificate.getSubjectX500Principal().getName());
    return subject.getRdns().stream()
        .filter(part -> part.getType().equals("CN"))
        .map(Rdn::getValue);
  }

  public Signer signer() {
    KeyFiles.Loaded now = current();
    return new Signer(now.files().certificate(), now.key());
  }

  /** Returns a context with the current key and trusted CAs. */
  public SSLContext context() {
    return current().context();
  }

  private KeyFiles.Loaded current() {
    if (System.nanoTime() - checkedNanos > RELOAD_INTERVAL_NANOS) {
      reload();
    }
    return loaded;
  }

  /** Loads the files if they have changed. Blocks. */
  public synchronized void reload() {
    checkedNanos = System.nanoTime();
    try {
      KeyFiles files = KeyFiles.read(directory);
      if (!files.equals(loaded.files())) {
        loaded = files.load();
        LOG.info(
            "New certificates from {}, valid until {}",
            directory,
            loaded.certificate().getNotAfter().toInstant());
      }
      problem = "";
      loggedProblem = "";
    } catch (IOException e) {
      boolean persists = e.getMessage().equals(problem);
      problem = e.getMessage();
      if (persists && !problem.equals(loggedProblem)) {
        loggedProblem = problem;
        LOG.error("Rejected the new certificates; still using the previous ones: {}", problem);
      }
    }
  }
}
