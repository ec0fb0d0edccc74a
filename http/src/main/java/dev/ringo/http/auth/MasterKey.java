package dev.ringo.http.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import dev.ringo.format.Digests;
import dev.ringo.metadata.image.Token;
import dev.ringo.rpc.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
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

  private static final int MIN_CHARACTERS = 32;

  private final byte[] key;

  private MasterKey(String material) {
    this.key = Digests.hmacSha256(material.strip().getBytes(UTF_8), "ringo s3 master key");
  }

  /** Reads the file that the settings name, if any. Fails if it is unreadable or too short. */
  static Optional<String> configured(Config config) {
    String file = config.getString(FILE);
    if (file.isEmpty()) {
      return Optional.empty();
    }
    try {
      String text = Files.readString(Path.of(file)).strip();
      if (text.length() < MIN_CHARACTERS) {
        throw new IllegalArgumentException(
            FILE + " = " + file + ": must contain at least " + MIN_CHARACTERS + " characters");
      }
      return Optional.of(text);
    } catch (IOException e) {
      throw new IllegalArgumentException(FILE + " = " + file + ": cannot be read: " + e, e);
    }
  }

  /** Takes the configured key, or else another secret that all nodes share. */
  static Optional<MasterKey> of(Config config, TokenSettings tokens) {
    return tokens
        .masterKey()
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
