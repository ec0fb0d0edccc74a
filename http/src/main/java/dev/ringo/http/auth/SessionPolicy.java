package dev.ringo.http.auth;

import static dev.ringo.http.exchange.Permission.ADMIN;
import static dev.ringo.http.exchange.Permission.READ;
import static dev.ringo.http.exchange.Permission.WRITE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.s3.exchange.PolicyJson;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.ring.DomainName;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The statements that narrow a session to some S3 actions on some buckets and key prefixes. Actions
 * and resources mean what they do in "Actions, resources, and condition keys for Amazon S3".
 */
public final class SessionPolicy {

  /** As in AWS, in bytes of JSON without spaces. */
  private static final int MAX_BYTES = 2048;

  private static final int MAX_GRANTS = 256;

  private static final String ARN = "arn:aws:s3:::";
  private static final String PREFIX = "s3:prefix";
  private static final PolicyJson JSON =
      new PolicyJson(
          S3Error.MALFORMED_POLICY_DOCUMENT,
          "A session policy can only allow S3 actions on buckets and key prefixes.");

  /** An action, with the permission that it takes and the operations that it covers. */
  private enum Action {
    GET_OBJECT("GetObject", READ, true, "GetObject HeadObject GetObjectAttributes"),
    GET_VERSION(
        "GetObjectVersion",
        READ,
        true,
        "GetObjectVersion HeadObjectVersion GetObjectAttributesVersion"),
    PUT_OBJECT(
        "PutObject",
        WRITE,
        true,
        "PutObject CopyObject CreateMultipartUpload UploadPart UploadPartCopy CompleteMultipartUpload"),
    ABORT_UPLOAD("AbortMultipartUpload", WRITE, true, "AbortMultipartUpload"),
    LIST_PARTS("ListMultipartUploadParts", READ, true, "ListParts"),
    DELETE_OBJECT("DeleteObject", WRITE, true, "DeleteObject DeleteObjects"),
    DELETE_VERSION("DeleteObjectVersion", WRITE, true, "DeleteObjectVersion DeleteObjects"),
    GET_TAGS("GetObjectTagging", READ, true, "GetObjectTagging"),
    PUT_TAGS("PutObjectTagging", WRITE, true, "PutObjectTagging"),
    LIST_BUCKET("ListBucket", READ, false, "ListObjects ListObjectsV2 HeadBucket"),
    LIST_VERSIONS("ListBucketVersions", READ, false, "ListObjectVersions"),
    LIST_UPLOADS("ListBucketMultipartUploads", READ, false, "ListMultipartUploads"),
    GET_LOCATION("GetBucketLocation", READ, false, "GetBucketLocation"),
    LIST_BUCKETS("ListAllMyBuckets", READ, false, "ListBuckets"),
    ALL_ON_OBJECTS("*", ADMIN, true, ""),
    ALL_ON_BUCKETS("*", ADMIN, false, "");

    private final String iamName;
    private final Permission permission;
    private final boolean isOnObjects;

    @SuppressWarnings("ImmutableEnumChecker") // An immutable set.
    private final Set<String> operations;

    Action(String name, Permission permission, boolean isOnObjects, String operations) {
      this.iamName = "s3:" + name;
      this.permission = permission;
      this.isOnObjects = isOnObjects;
      this.operations = Set.of(operations.split(" ", -1));
    }

    boolean covers(String operation, boolean hasKey) {
      return permission == ADMIN
          ? isOnObjects == (hasKey || DELETE_OBJECT.operations.contains(operation))
          : operations.contains(operation);
    }
  }

  /** The scope of a bucket's action has an empty prefix, unless a condition restricts a listing. */
  private record Grant(Action action, KeyPrefix scope) {}

  private record Grants(List<Grant> all) implements Caller {
    private Stream<KeyPrefix> scopes(Permission permission) {
      return all.stream()
          .filter(it -> it.action().permission.includes(permission))
          .map(Grant::scope);
    }

    @Override
    public boolean may(Permission permission, Optional<DomainName> name) {
      return name.isPresent() && mayAtKey(permission, name.get(), "");
    }

    @Override
    public boolean mayAtKey(Permission permission, DomainName bucket, String key) {
      return scopes(permission).anyMatch(it -> it.covers(bucket, key));
    }

    @Override
    public boolean mayAtSomeKey(Permission permission, DomainName bucket) {
      return scopes(permission).anyMatch(it -> it.bucket().covers(bucket));
    }
  }

  private final String json;
  private final List<Grant> grants;

  private SessionPolicy(String json, List<Grant> grants) {
    this.json = json;
    this.grants = grants;
  }

  /** Parses JSON, or throws an {@link S3Exception} that names what is not supported. */
  public static SessionPolicy parse(String text) {
    JsonNode policy = JSON.parse(text.getBytes(UTF_8));
    String json = policy.toString();
    JSON.require(
        json.getBytes(UTF_8).length <= MAX_BYTES, "It has more than " + MAX_BYTES + " bytes.");
    List<Grant> grants = new ArrayList<>();
    JSON.oneOrMany(policy.path("Statement")).forEach(statement -> addGrants(statement, grants));
    return new SessionPolicy(json, List.copyOf(grants));
  }

  private static void addGrants(JsonNode statement, List<Grant> grants) {
    JSON.only(statement, "Sid", "Effect", "Action", "Resource", "Condition");
    String effect = statement.path("Effect").asText();
    JSON.require(effect.equals("Allow"), "The Effect '" + effect + "' is not supported.");
    List<Action> actions =
        JSON.texts(statement.path("Action")).stream()
            .flatMap(SessionPolicy::named)
            .distinct()
            .toList();
    List<String> listed = listedPrefixes(statement.path("Condition"), actions);
    int before = grants.size();
    for (String resource : JSON.texts(statement.path("Resource"))) {
      grantsOn(resource, actions, listed).forEach(grants::add);
      JSON.require(
          grants.size() <= MAX_GRANTS,
          "It has more than " + MAX_GRANTS + " combinations of action, resource and prefix.");
    }
    JSON.require(
        grants.size() > before,
        actions.get(0).iamName
            + " needs a resource like "
            + ARN
            + (actions.get(0).isOnObjects ? "BUCKET/*." : "BUCKET."));
  }

  private static Stream<Action> named(String name) {
    List<Action> actions =
        Stream.of(Action.values())
            .filter(it -> it.iamName.equalsIgnoreCase(name.equals("*") ? "s3:*" : name))
            .toList();
    JSON.require(!actions.isEmpty(), "The action " + name + " is not supported.");
    return actions.stream();
  }

  /** Returns the key prefixes to which a condition restricts listings, or only the empty one. */
  private static List<String> listedPrefixes(JsonNode condition, List<Action> actions) {
    if (condition.isMissingNode()) {
      return List.of("");
    }
    JsonNode like = JSON.only(JSON.only(condition, "StringLike").path("StringLike"), PREFIX);
    JSON.require(
        EnumSet.of(Action.LIST_BUCKET, Action.LIST_VERSIONS).containsAll(actions),
        "Only s3:ListBucket and s3:ListBucketVersions can have a Condition.");
    return JSON.texts(like.path(PREFIX)).stream().map(SessionPolicy::prefixIn).toList();
  }

  private static String prefixIn(String pattern) {
    JSON.require(JSON.pattern(pattern).endsWith("*"), "'" + pattern + "' must end with *.");
    return latin1(pattern.substring(0, pattern.length() - 1));
  }

  private static String latin1(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  /** A resource with a star in place of the bucket's end covers both buckets and their objects. */
  private static Stream<Grant> grantsOn(
      String resource, List<Action> actions, List<String> listed) {
    JSON.require(
        resource.equals("*") || resource.startsWith(ARN),
        "The resource " + resource + " must begin with " + ARN + ".");
    String[] parts =
        resource.equals("*") ? new String[] {"*"} : resource.substring(ARN.length()).split("/", 2);
    boolean isManyBuckets = JSON.pattern(parts[0]).endsWith("*");
    NamePattern bucket =
        new NamePattern(isManyBuckets ? prefixIn(parts[0]) : latin1(parts[0]), isManyBuckets);
    boolean isObjects = parts.length > 1;
    // In AWS, that star would also match a part of the key.
    JSON.require(
        !isManyBuckets || !isObjects || parts[1].equals("*"),
        "The resource " + resource + " has a key prefix in several buckets.");
    List<String> prefixes = isObjects ? List.of(prefixIn(parts[1])) : listed;
    return actions.stream()
        .filter(it -> it.isOnObjects == isObjects || (isManyBuckets && !isObjects))
        .flatMap(
            it -> prefixes.stream().map(prefix -> new Grant(it, new KeyPrefix(bucket, prefix))));
  }

  String json() {
    return json;
  }

  /** See {@link Caller#forOperation}. */
  Caller forOperation(String operation, boolean hasKey, boolean hasVersion) {
    String name = hasVersion ? operation + "Version" : operation;
    return new Grants(grants.stream().filter(it -> it.action().covers(name, hasKey)).toList());
  }
}
