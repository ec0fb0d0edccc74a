package dev.ringo.http.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import dev.ringo.format.Digests;
import dev.ringo.format.file.KeyFile;
import dev.ringo.metadata.image.Token;
import dev.ringo.rpc.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key from which secret access keys are derived, so that they are stored nowhere. See {@code
 * docs/design/security.md#s3-signatures}.
 */
final class MasterKey {

  static final String FILE = "ringo.http.s3.master-key-file";
  static final String PREVIOUS_FILE = "ringo.http.s3.previous-master-key-file";

  static final String MISSING =
      "This node has no master key for S3 access keys: set " + FILE + " on all nodes.";

  private static final Logger LOG = LoggerFactory.getLogger(MasterKey.class);

  /** Makes 40 hex digits, the length of AWS's secrets. */
  private static final int SECRET_BYTES = 20;

  private static final int MIN_CHARACTERS = 32;

  private final byte[] key;
  private final String fingerprint;

  MasterKey(String material) {
    this.key = Digests.hmacSha256(material.strip().getBytes(UTF_8), "ringo s3 master key");
    this.fingerprint = HexFormat.of().formatHex(Digests.hmacSha256(key, "fingerprint"), 0, 8);
  }

  /** Returns 16 hex digits that tell this key from others, and do not reveal it. */
  String fingerprint() {
    return fingerprint;
  }

  /**
   * Reads the file that a setting names, if any. Fails if it is unreadable or too short. The
   * previous key may be as short as a {@code RINGO_SECRET_KEY}, because it may have been one.
   */
  static Optional<String> configured(Config config, String setting) {
    String file = config.getString(setting);
    int min = setting.equals(FILE) ? MIN_CHARACTERS : 8;
    if (file.isEmpty()) {
      return Optional.empty();
    }
    try {
      String text = KeyFile.read(Path.of(file)).keyText().strip();
      if (text.length() < min) {
        throw new IllegalArgumentException(
            setting + " = " + file + ": must contain at least " + min + " characters");
      }
      return Optional.of(withWarning(text, Path.of(file)));
    } catch (IOException e) {
      throw new IllegalArgumentException(setting + " = " + file + ": cannot be read: " + e, e);
    }
  }

  private static String withWarning(String material, Path file) {
    new KeyFile(material.getBytes(UTF_8))
        .caveat(file)
        .ifPresent(it -> LOG.warn("Master key: {}", it));
    return material;
  }

  /** Takes the configured key, or else another secret that all nodes share. */
  static Optional<MasterKey> of(Config config, TokenSettings tokens) {
    return tokens
        .masterKey()
        .or(() -> authorityKey(config))
        .or(() -> tokens.adminSecret().map(MasterKey::stretched))
        .map(MasterKey::new);
  }

  /** Returns the key that a rotation replaces. */
  static Optional<MasterKey> previous(TokenSettings tokens) {
    return tokens.previousMasterKey().map(MasterKey::stretched).map(MasterKey::new);
  }

  /**
   * Slows down the guessing of a short password by the holder of a derived key. The count is
   * OWASP's for PBKDF2.
   */
  private static String stretched(String secret) {
    if (secret.length() >= MIN_CHARACTERS) {
      return secret;
    }
    LOG.warn(
        "S3 access keys depend on RINGO_SECRET_KEY, which is short. In production, set {}", FILE);
    try {
      PBEKeySpec password =
          new PBEKeySpec(secret.toCharArray(), FILE.getBytes(UTF_8), 600_000, 256);
      return HexFormat.of()
          .formatHex(
              SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                  .generateSecret(password)
                  .getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK lacks PBKDF2", e);
    }
  }

  private static Optional<String> authorityKey(Config config) {
    String directory = config.hasPath(TokenSettings.TLS) ? config.getString(TokenSettings.TLS) : "";
    try {
      return directory.isEmpty()
          ? Optional.empty()
          : CertificateAuthority.in(Path.of(directory))
              .map(CertificateAuthority::key)
              .filter(pem -> pem.contains("PRIVATE KEY"))
              .map(pem -> withWarning(pem, Path.of(directory, "ca.key")));
    } catch (IOException e) {
      LOG.warn("Cannot derive S3 access keys from the key of the CA: {}", e.toString());
      return Optional.empty();
    }
  }

  /** Returns nothing for a secret that was sealed with another master key. */
  Optional<String> secretAccessKey(Token token) {
    if (token.sealedKey().isEmpty()) {
      return Optional.of(derive(token.hash()));
    }
    try {
      return Optional.of(
          new String(
              cipher(Cipher.DECRYPT_MODE, token.hash())
                  .doFinal(Base64.getDecoder().decode(token.sealedKey())),
              UTF_8));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Returns the secret access key of a token that has no sealed one. */
  String derive(String tokenHash) {
    return HexFormat.of().formatHex(Digests.hmacSha256(key, tokenHash), 0, SECRET_BYTES);
  }

  /** Returns the secret of a temporary access key. No token's hash has a space. */
  String sessionSecret(String keyId) {
    return HexFormat.of().formatHex(Digests.hmacSha256(key, "session " + keyId), 0, SECRET_BYTES);
  }

  /** Returns the key of a {@link Sealer}. */
  byte[] keyFor(String purpose) {
    return Digests.hmacSha256(key, "sealer " + purpose);
  }

  /** Encrypts the secret access key of a token. */
  String seal(String tokenHash, String secret) {
    try {
      return Base64.getEncoder()
          .encodeToString(cipher(Cipher.ENCRYPT_MODE, tokenHash).doFinal(secret.getBytes(UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK lacks AES key wrapping", e);
    }
  }

  /** AES key wrap with padding (RFC 5649), with a key for each token. */
  private Cipher cipher(int mode, String tokenHash) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/KWP/NoPadding");
    cipher.init(mode, new SecretKeySpec(Digests.hmacSha256(key, "seal " + tokenHash), "AES"));
    return cipher;
  }
}
