package dev.ringo.metadata.image;

/**
 * Says whose OpenID Connect JWT may assume a token as a role. Backups store it as JSON, under these
 * field names.
 *
 * @param id random, so that setting a rule again does not revive the sessions that it once admitted
 * @param issuer the JWT's {@code iss}
 * @param audience one of its {@code aud}
 * @param claim the name of a claim, or a JSON pointer (RFC 6901) if it begins with a slash
 * @param value of the claim, or of one of its elements. A prefix ends with {@code *}
 */
public record TrustRule(String id, String issuer, String audience, String claim, String value) {

  /** Whether another rule differs only in its id. */
  public boolean isLike(TrustRule other) {
    return other.equals(new TrustRule(other.id, issuer, audience, claim, value));
  }
}
