package dev.ringo.http.s3.api;

import static dev.ringo.http.exchange.Permission.ADMIN;
import static dev.ringo.http.exchange.Permission.APPEND;
import static dev.ringo.http.exchange.Permission.READ;
import static dev.ringo.http.exchange.Permission.WRITE;
import static dev.ringo.http.s3.api.RequestShape.bucket;
import static dev.ringo.http.s3.api.RequestShape.object;
import static dev.ringo.http.s3.api.RequestShape.service;

import dev.ringo.http.exchange.Permission;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Operation;
import dev.ringo.http.s3.exchange.S3Request;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The supported operations, each with the permission that it needs and the options that it has. */
enum S3Route {
  LIST_BUCKETS(service("GET")),
  CREATE_BUCKET(ADMIN, bucket("PUT").with("if-none-match")),
  HEAD_BUCKET(bucket("HEAD")),
  DELETE_BUCKET(ADMIN, bucket("DELETE")),
  GET_BUCKET_LOCATION(bucket("GET", "location")),
  GET_BUCKET_VERSIONING(READ, bucket("GET", "versioning")),
  PUT_BUCKET_VERSIONING(ADMIN, bucket("PUT", "versioning")),
  GET_BUCKET_TAGGING(READ, bucket("GET", "tagging")),
  PUT_BUCKET_TAGGING(ADMIN, bucket("PUT", "tagging")),
  DELETE_BUCKET_TAGGING(ADMIN, bucket("DELETE", "tagging")),
  GET_BUCKET_ACL(READ, bucket("GET", "acl")),
  PUT_BUCKET_ACL(ADMIN, bucket("PUT", "acl")),
  GET_BUCKET_CORS(READ, bucket("GET", "cors")),
  PUT_BUCKET_CORS(ADMIN, bucket("PUT", "cors")),
  DELETE_BUCKET_CORS(ADMIN, bucket("DELETE", "cors")),
  GET_BUCKET_ENCRYPTION(READ, bucket("GET", "encryption")),
  PUT_BUCKET_ENCRYPTION(ADMIN, bucket("PUT", "encryption")),
  DELETE_BUCKET_ENCRYPTION(ADMIN, bucket("DELETE", "encryption")),
  GET_BUCKET_LIFECYCLE(READ, bucket("GET", "lifecycle")),
  PUT_BUCKET_LIFECYCLE(ADMIN, bucket("PUT", "lifecycle")),
  DELETE_BUCKET_LIFECYCLE(ADMIN, bucket("DELETE", "lifecycle")),
  GET_BUCKET_POLICY(READ, bucket("GET", "policy")),
  PUT_BUCKET_POLICY(ADMIN, bucket("PUT", "policy")),
  DELETE_BUCKET_POLICY(ADMIN, bucket("DELETE", "policy")),

  LIST_OBJECTS(READ, bucket("GET")),
  LIST_OBJECTS_V2(READ, bucket("GET", "list-type")),
  LIST_OBJECT_VERSIONS(READ, bucket("GET", "versions")),
  LISTEN_BUCKET_NOTIFICATION(READ, bucket("GET", "events")),
  PLAN_ROLLBACK(READ, bucket("GET", "rollback")),
  ROLLBACK(WRITE, bucket("POST", "rollback").with("prefix", "continuation-token")),

  PUT_OBJECT(APPEND, conditional(object("PUT"))),
  COPY_OBJECT(APPEND, conditional(copy(object("PUT")))),
  CREATE_MULTIPART_UPLOAD(APPEND, object("POST", "uploads")),
  UPLOAD_PART(APPEND, object("PUT", "uploadId").with("partNumber")),
  UPLOAD_PART_COPY(
      APPEND, copy(object("PUT", "uploadId")).with("partNumber", MultipartRequests.COPY_RANGE)),
  COMPLETE_MULTIPART_UPLOAD(APPEND, conditional(object("POST", "uploadId"))),
  ABORT_MULTIPART_UPLOAD(APPEND, object("DELETE", "uploadId")),
  LIST_PARTS(READ, object("GET", "uploadId")),
  LIST_MULTIPART_UPLOADS(READ, bucket("GET", "uploads")),
  GET_OBJECT(READ, version("GET").with("partNumber")),
  HEAD_OBJECT(READ, version("HEAD").with("partNumber")),
  GET_OBJECT_ATTRIBUTES(READ, version("GET", "attributes")),
  LIST_DELETED_VERSIONS(READ, object("GET", "deleted")),
  DELETE_OBJECT(WRITE, version("DELETE").with("if-match")),
  DELETE_OBJECTS(WRITE, bucket("POST", "delete")),

  GET_OBJECT_LOCK_CONFIGURATION(READ, bucket("GET", "object-lock")),
  PUT_OBJECT_LOCK_CONFIGURATION(ADMIN, bucket("PUT", "object-lock")),
  GET_OBJECT_RETENTION(READ, version("GET", "retention")),
  PUT_OBJECT_RETENTION(WRITE, version("PUT", "retention")),
  GET_OBJECT_LEGAL_HOLD(READ, version("GET", "legal-hold")),
  PUT_OBJECT_LEGAL_HOLD(WRITE, version("PUT", "legal-hold")),
  GET_OBJECT_TAGGING(READ, version("GET", "tagging")),
  PUT_OBJECT_TAGGING(WRITE, version("PUT", "tagging")),
  DELETE_OBJECT_TAGGING(WRITE, version("DELETE", "tagging")),
  GET_OBJECT_ACL(READ, version("GET", "acl")),
  PUT_OBJECT_ACL(WRITE, version("PUT", "acl"));

  private static final List<S3Route> MOST_SPECIFIC_FIRST =
      Stream.of(values())
          .sorted(Comparator.comparingInt(route -> -route.shape.specificity()))
          .toList();

  private final Optional<Permission> permission;

  @SuppressWarnings("ImmutableEnumChecker") // A record of immutable sets.
  private final RequestShape shape;

  private final String operation =
      Stream.of(name().split("_"))
          .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
          .collect(Collectors.joining());

  S3Route(Permission permission, RequestShape shape) {
    this.permission = Optional.of(permission);
    this.shape = shape;
  }

  /** Creates a route whose handler checks the permission. */
  S3Route(RequestShape shape) {
    this.permission = Optional.empty();
    this.shape = shape;
  }

  private static RequestShape version(String method, String... subresources) {
    return object(method, subresources).with("versionId");
  }

  private static RequestShape conditional(RequestShape shape) {
    return shape.with("if-match", "if-none-match");
  }

  private static RequestShape copy(RequestShape shape) {
    return shape.with(
        CopySource.HEADER,
        "x-amz-copy-source-if-match",
        "x-amz-copy-source-if-none-match",
        "x-amz-copy-source-if-modified-since",
        "x-amz-copy-source-if-unmodified-since");
  }

  /** Returns a request's route. Throws NotImplemented; see {@link RequestShape#checkOptions}. */
  static S3Route of(S3Request request) {
    for (S3Route route : MOST_SPECIFIC_FIRST) {
      if (route.shape.matches(request)) {
        route.shape.checkOptions(request);
        return route;
      }
    }
    throw S3Error.NOT_IMPLEMENTED.exception("This operation is not supported.");
  }

  /** Returns the name in S3's documentation, such as {@code PutObject}. */
  String operation() {
    return operation;
  }

  Optional<Permission> permission() {
    return permission;
  }

  S3Operation.Scope scope() {
    return switch (this) {
      case LIST_OBJECTS,
          LIST_OBJECTS_V2,
          LIST_OBJECT_VERSIONS,
          LIST_MULTIPART_UPLOADS,
          PLAN_ROLLBACK,
          ROLLBACK ->
          S3Operation.Scope.PREFIX;
      case DELETE_OBJECTS -> S3Operation.Scope.BATCH;
      default -> S3Operation.Scope.TARGET;
    };
  }
}
