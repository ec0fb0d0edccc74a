package dev.ringo.http.auth;

import dev.ringo.http.exchange.AccessRecord;
import dev.ringo.metadata.image.Token;
import java.time.Instant;
import java.util.Optional;

/**
 * Temporary credentials of a role. All but their secret is sealed in their session token, so no
 * node stores them. See {@code docs/design/security.md#temporary-credentials}.
 */
public record Session(Credentials credentials, Claims claims, Optional<SessionPolicy> policy) {

  /**
   * What a session token holds, under these field names.
   *
   * @param roleHash the {@link Token#hash}, which tells the role from a later one of the same name
   * @param trustId of the rule that has admitted a web identity; null for another session
   * @param subject the {@code sub} of a web identity; null for another session
   * @param name chosen by the client, or the person's name in the console
   * @param policy as JSON; null for all rights of the role
   * @param expires in seconds since 1970
   */
  public record Claims(
      String keyId,
      String role,
      String roleHash,
      String trustId,
      String subject,
      String name,
      String policy,
      long expires) {}

  static final String BEARER_PREFIX = "session:";

  /**
   * Returns the token for the HTTP port. The session token alone must not be one, because presigned
   * URLs reveal it.
   */
  public String bearerToken() {
    return BEARER_PREFIX + credentials.secret() + ":" + credentials.sessionToken().orElseThrow();
  }

  public Instant expiry() {
    return Instant.ofEpochSecond(claims.expires());
  }

  /** Adds the role and the person to the access log's line of a request. */
  public void describeIn(AccessRecord access) {
    access.token = claims.role();
    access.subject = claims.subject();
    access.session = claims.name();
  }
}
