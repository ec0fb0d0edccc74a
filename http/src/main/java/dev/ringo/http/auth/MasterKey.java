package dev.ringo.http.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import dev.ringo.format.Digests;
import dev.ringo.rpc.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key from which secret access keys are derived, so that they are stored nowhere (decision 44).
 */
final class MasterKey {

  private static final String FILE = "ringo.http.s3.master-key-file";

  static final String MISSING =
      "This node has no master key for S3 access keys: set " + FILE + " on all nodes.";

  private static final Logger LOG = LoggerFactory.getLogger(MasterKey.class);

  /** Makes 40 hex digits, the length of AWS's secrets. */
  private static final int SECRET_BYTES = 20;

  private final byte[] key;

  MasterKey(String material) {
    this.key = Digests.hmacSha256(material.strip().getBytes(UTF_8), "ringo s3 master key");
  }

  /** Reads the configured key, or else takes another secret that all nodes share. */
  static Optional<MasterKey> of(Config config, TokenSettings tokens) {
    return TokenSettings.secretIn(config, FILE)
        .or(() -> authorityKey(config))
        .or(tokens::adminSecret)
        .map(MasterKey::new);
  }

  private static Optional<String> authorityKey(Config config) {
    String directory = config.hasPath(TokenSettings.TLS) ? config.getString(TokenSettings.TLS) : "";
    try {
      return directory.isEmpty()
          ? Optional.empty()
          : CertificateAuthority.in(Path.of(directory))
              .map(CertificateAuthority::key)
              .filter(pem -> pem.contains("PRIVATE KEY"));
    } catch (IOException e) {
      LOG.warn("Cannot derive S3 access keys from the key of the CA: {}", e.toString());
      return Optional.empty();
    }
  }

  String secretAccessKey(Token token) {
    return HexFormat.of().formatHex(Digests.hmacSha256(key, token.hash()), 0, SECRET_BYTES);
  }
}
