package dev.ringo.metadata.image;

/**
 * Says whose OpenID Connect JWT may assume a token as a role. Backups store it as JSON, under these
 * field names.
 *
 * @param issuer the JWT's {@code iss}
 * @param audience one of its {@code aud}
 * @param claim the name of a claim, or a JSON pointer (RFC 6901) if it begins with a slash
 * @param value of the claim, or of one of its elements. A prefix ends with {@code *}
 */
public record TrustRule(String issuer, String audience, String claim, String value) {}
