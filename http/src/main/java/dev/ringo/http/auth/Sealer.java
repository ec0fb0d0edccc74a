package dev.ringo.http.auth;

import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.crypto.DirectDecrypter;
import com.nimbusds.jose.crypto.DirectEncrypter;
import com.nimbusds.jwt.EncryptedJWT;
import com.nimbusds.jwt.JWTClaimsSet;
import java.text.ParseException;
import java.util.Optional;

/**
 * Encrypts and authenticates claims that a client keeps for the nodes, as a JWE (RFC 7516) with
 * AES-GCM. Each purpose has its own key. Thread-safe.
 */
public final class Sealer {

  private final byte[] key;

  Sealer(byte[] key) {
    this.key = key;
  }

  public String seal(JWTClaimsSet claims) {
    EncryptedJWT jwt =
        new EncryptedJWT(new JWEHeader(JWEAlgorithm.DIR, EncryptionMethod.A256GCM), claims);
    try {
      jwt.encrypt(new DirectEncrypter(key));
    } catch (JOSEException e) {
      throw new IllegalStateException("the JDK lacks AES-GCM", e);
    }
    return jwt.serialize();
  }

  /** Returns empty for any text that was not sealed with this key. Ignores the expiry. */
  public Optional<JWTClaimsSet> open(String sealed) {
    try {
      EncryptedJWT jwt = EncryptedJWT.parse(sealed);
      jwt.decrypt(new DirectDecrypter(key));
      return Optional.of(jwt.getJWTClaimsSet());
    } catch (ParseException | JOSEException | RuntimeException e) {
      // Nimbus throws unchecked exceptions for some malformed headers.
      return Optional.empty();
    }
  }
}
