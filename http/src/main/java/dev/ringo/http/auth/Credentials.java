package dev.ringo.http.auth;

import java.util.Optional;

/**
 * An S3 access key.
 *
 * @param sessionToken present if the key is temporary
 */
public record Credentials(String keyId, String secret, Optional<String> sessionToken) {

  @Override
  public String toString() {
    return keyId;
  }
}
