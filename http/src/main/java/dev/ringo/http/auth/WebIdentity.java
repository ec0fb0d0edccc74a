package dev.ringo.http.auth;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.nimbusds.jwt.JWTClaimsSet;
import dev.ringo.metadata.image.TrustRule;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** A person or a workload, as a JWT describes it whose signature, issuer and times are verified. */
public record WebIdentity(JWTClaimsSet claims) {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern UNPRINTABLE = Pattern.compile("\\p{C}");

  /** The limit of OpenID Connect for a subject. */
  private static final int MAX_CHARS = 255;

  /** Returns the claim {@code sub}, fit for a log. */
  public String subject() {
    return printable(claims.getSubject());
  }

  /** Returns the name by which people know it, which need not be unique. */
  public String displayName() {
    return printable(
        Stream.of("preferred_username", "email", "sub")
            .map(claims::getClaim)
            .filter(String.class::isInstance)
            .findFirst()
            .orElseThrow()
            .toString());
  }

  private static String printable(String text) {
    return UNPRINTABLE
        .matcher(text.substring(0, Math.min(text.length(), MAX_CHARS)))
        .replaceAll("?");
  }

  /** Returns the test whether a rule admits this identity. */
  Predicate<TrustRule> isAdmittedBy() {
    ObjectNode json = JSON.valueToTree(claims.toJSONObject());
    // Some providers let their users enter any address.
    if (!json.path("email_verified").asBoolean()) {
      json.remove("email");
    }
    return rule ->
        rule.issuer().equals(claims.getIssuer())
            && claims.getAudience().contains(rule.audience())
            && has(
                rule.claim().startsWith("/") ? json.at(rule.claim()) : json.path(rule.claim()),
                rule.value());
  }

  private static boolean has(JsonNode claim, String value) {
    Stream<JsonNode> elements =
        claim.isArray() ? StreamSupport.stream(claim.spliterator(), false) : Stream.of(claim);
    return elements
        .filter(it -> it.isValueNode() && !it.isNull())
        .map(JsonNode::asText)
        .anyMatch(
            it ->
                value.endsWith("*")
                    ? it.startsWith(value.substring(0, value.length() - 1))
                    : it.equals(value));
  }
}
