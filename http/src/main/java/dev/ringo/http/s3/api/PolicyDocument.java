package dev.ringo.http.s3.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ringo.http.s3.exchange.PolicyJson;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.retention.PublicGrant;
import dev.ringo.retention.PublicGrant.Action;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Parses and writes the bucket policies that only let anybody read. Any other statement is refused.
 */
public record PolicyDocument(String bucket) {

  private static final Map<Action, String> ACTIONS =
      new EnumMap<>(
          Map.of(
              Action.GET_OBJECT,
              "s3:GetObject",
              Action.GET_OBJECT_VERSION,
              "s3:GetObjectVersion",
              Action.LIST_BUCKET,
              "s3:ListBucket",
              Action.GET_BUCKET_LOCATION,
              "s3:GetBucketLocation"));
  private static final PolicyJson JSON =
      new PolicyJson(
          S3Error.MALFORMED_POLICY,
          "A policy can only let anybody read. For other access, create a token.");
  private static final String PREFIX = "s3:prefix";

  /** Returns the statements of a policy in JSON, or throws an {@link S3Exception}. */
  public List<PublicGrant> parse(byte[] body) {
    JsonNode policy = JSON.parse(body);
    return JSON.oneOrMany(policy.path("Statement")).map(it -> grantIn(it, policy)).toList();
  }

  private PublicGrant grantIn(JsonNode statement, JsonNode policy) {
    JSON.only(statement, "Sid", "Effect", "Principal", "Action", "Resource", "Condition");
    JSON.require(statement.path("Effect").asText().equals("Allow"), "Effect must be Allow.");
    JsonNode principal = statement.path("Principal");
    JSON.require(
        JSON.texts(principal.isObject() ? JSON.only(principal, "AWS").path("AWS") : principal)
            .equals(List.of("*")),
        "Principal must be *.");
    List<String> resources = JSON.texts(statement.path("Resource"));
    return new PublicGrant(
        new PublicGrant.Syntax.Exact(
            Optional.ofNullable(statement.path("Sid").textValue()),
            Optional.ofNullable(policy.path("Id").textValue()),
            Optional.ofNullable(policy.path("Version").textValue()),
            !principal.isObject(),
            statement.path("Condition").has("StringLike")),
        JSON.texts(statement.path("Action")).stream().map(PolicyDocument::actionNamed).toList(),
        resources.contains(arn()),
        resources.stream().filter(it -> !it.equals(arn())).map(this::keysIn).toList(),
        prefixesIn(statement.path("Condition")));
  }

  private String arn() {
    return "arn:aws:s3:::" + bucket;
  }

  private static Action actionNamed(String name) {
    return Stream.of(Action.values())
        .filter(it -> ACTIONS.get(it).equalsIgnoreCase(name))
        .findAny()
        .orElseThrow(() -> JSON.refusal("Action must be among " + ACTIONS.values() + "."));
  }

  private String keysIn(String resource) {
    JSON.require(
        resource.startsWith(arn() + "/"), "Resource must be " + arn() + " or objects in it.");
    return JSON.pattern(resource.substring(arn().length() + 1));
  }

  private static List<String> prefixesIn(JsonNode condition) {
    if (condition.isMissingNode() || JSON.only(condition, "StringEquals", "StringLike").isEmpty()) {
      return List.of();
    }
    JSON.require(condition.size() == 1, "A statement can have one condition.");
    List<String> prefixes = JSON.texts(JSON.only(condition.elements().next(), PREFIX).path(PREFIX));
    JSON.require(
        condition.has("StringLike") || !hasWildcard(prefixes), "A prefix with * needs StringLike.");
    return prefixes.stream().map(JSON::pattern).toList();
  }

  private static boolean hasWildcard(List<String> patterns) {
    return patterns.stream().anyMatch(it -> it.contains("*"));
  }

  byte[] write(List<PublicGrant> grants) {
    ObjectNode policy = JsonNodeFactory.instance.objectNode();
    ArrayNode statements = policy.arrayNode();
    for (PublicGrant grant : grants) {
      ObjectNode statement = statements.addObject();
      PublicGrant.Syntax.Exact syntax = grant.syntax().exact();
      syntax.policyVersion().ifPresent(version -> policy.put("Version", version));
      syntax.policyId().ifPresent(id -> policy.put("Id", id));
      syntax.id().ifPresent(id -> statement.put("Sid", id));
      statement.put("Effect", "Allow");
      if (syntax.isBarePrincipal()) {
        statement.put("Principal", "*");
      } else {
        statement.putObject("Principal").putArray("AWS").add("*");
      }
      grant.actions().stream().map(ACTIONS::get).forEach(statement.putArray("Action")::add);
      Stream.concat(
              Stream.of(arn()).filter(any -> grant.coversBucket()),
              grant.keys().stream().map(keys -> arn() + "/" + keys))
          .forEach(statement.putArray("Resource")::add);
      if (!grant.prefixes().isEmpty()) {
        boolean isLike = syntax.isStringLike() || hasWildcard(grant.prefixes());
        grant
            .prefixes()
            .forEach(
                statement
                        .putObject("Condition")
                        .putObject(isLike ? "StringLike" : "StringEquals")
                        .putArray(PREFIX)
                    ::add);
      }
    }
    return policy.set("Statement", statements).toString().getBytes(UTF_8);
  }
}
