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
import dev.ringo.http.s3.exchange.S3Request;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The supported operations, each with the permission that it needs and the options that it has. */
enum S3Route {
  LIST_BUCKETS(service("GET").parameters("prefix", "max-buckets", "continuation-token")),
  CREATE_BUCKET(ADMIN, bucket("PUT").withBody().headers("x-amz-acl", LockHeaders.BUCKET_ENABLED)),
  HEAD_BUCKET(bucket("HEAD")),
  DELETE_BUCKET(ADMIN, bucket("DELETE")),
  GET_BUCKET_LOCATION(bucket("GET", "location")),
  GET_BUCKET_VERSIONING(READ, bucket("GET", "versioning")),
  PUT_BUCKET_VERSIONING(ADMIN, bucket("PUT", "versioning").withBody()),
  GET_BUCKET_TAGGING(READ, bucket("GET", "tagging")),
  PUT_BUCKET_TAGGING(ADMIN, bucket("PUT", "tagging").withBody()),
  DELETE_BUCKET_TAGGING(ADMIN, bucket("DELETE", "tagging")),
  GET_BUCKET_ACL(READ, bucket("GET", "acl")),
  PUT_BUCKET_ACL(ADMIN, bucket("PUT", "acl").withBody().headers("x-amz-acl")),

  LIST_OBJECTS(READ, listing(bucket("GET")).parameters("marker")),
  LIST_OBJECTS_V2(
      READ,
      listing(bucket("GET", "list-type"))
          .parameters("continuation-token", "start-after", "fetch-owner")),
  LIST_OBJECT_VERSIONS(
      READ, listing(bucket("GET", "versions")).parameters("key-marker", "version-id-marker")),

  PUT_OBJECT(APPEND, newObject(object("PUT")).withBody().headers("if-match", "if-none-match")),
  COPY_OBJECT(
      APPEND,
      copy(newObject(object("PUT")))
          .headers(
              "if-match",
              "if-none-match",
              "x-amz-metadata-directive",
              "x-amz-tagging-directive",
              "x-amz-checksum-algorithm")),
  CREATE_MULTIPART_UPLOAD(
      APPEND,
      newObject(object("POST", "uploads")).headers(UploadChecksum.ALGORITHM, UploadChecksum.TYPE)),
  UPLOAD_PART(APPEND, object("PUT", "uploadId").parameters("partNumber").withBody()),
  UPLOAD_PART_COPY(
      APPEND,
      copy(object("PUT", "uploadId"))
          .parameters("partNumber")
          .headers(MultipartRequests.COPY_RANGE)),
  COMPLETE_MULTIPART_UPLOAD(
      APPEND,
      object("POST", "uploadId")
          .withBody()
          .headers("if-match", "if-none-match", UploadChecksum.TYPE, Completion.SIZE)),
  ABORT_MULTIPART_UPLOAD(APPEND, object("DELETE", "uploadId")),
  LIST_PARTS(READ, object("GET", "uploadId").parameters("max-parts", "part-number-marker")),
  LIST_MULTIPART_UPLOADS(
      READ,
      bucket("GET", "uploads")
          .parameters("prefix", "delimiter", "max-uploads", "encoding-type")
          .parameters("key-marker", "upload-id-marker")),
  GET_OBJECT(READ, read(object("GET"))),
  HEAD_OBJECT(READ, read(object("HEAD"))),
  GET_OBJECT_ATTRIBUTES(
      READ,
      version("GET", "attributes")
          .headers("x-amz-object-attributes", "x-amz-max-parts", "x-amz-part-number-marker")),
  DELETE_OBJECT(WRITE, version("DELETE").headers("if-match", "x-amz-bypass-governance-retention")),
  DELETE_OBJECTS(
      WRITE, bucket("POST", "delete").withBody().headers("x-amz-bypass-governance-retention")),

  GET_OBJECT_LOCK_CONFIGURATION(READ, bucket("GET", "object-lock")),
  PUT_OBJECT_LOCK_CONFIGURATION(ADMIN, bucket("PUT", "object-lock").withBody()),
  GET_OBJECT_RETENTION(READ, version("GET", "retention")),
  PUT_OBJECT_RETENTION(WRITE, version("PUT", "retention").withBody().headers(LockHeaders.BYPASS)),
  GET_OBJECT_LEGAL_HOLD(READ, version("GET", "legal-hold")),
  PUT_OBJECT_LEGAL_HOLD(WRITE, version("PUT", "legal-hold").withBody()),
  GET_OBJECT_TAGGING(READ, version("GET", "tagging")),
  PUT_OBJECT_TAGGING(WRITE, version("PUT", "tagging").withBody()),
  DELETE_OBJECT_TAGGING(WRITE, version("DELETE", "tagging")),
  GET_OBJECT_ACL(READ, version("GET", "acl")),
  PUT_OBJECT_ACL(WRITE, version("PUT", "acl").withBody().headers("x-amz-acl"));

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
    return object(method, subresources).parameters("versionId");
  }

  private static RequestShape listing(RequestShape shape) {
    return shape.parameters("prefix", "delimiter", "max-keys", "encoding-type");
  }

  private static RequestShape newObject(RequestShape shape) {
    return shape
        .headers(ObjectHeaders.USER_PREFIX, "x-amz-tagging", "x-amz-acl", "x-amz-storage-class")
        .headers(LockHeaders.MODE, LockHeaders.UNTIL, LockHeaders.HOLD);
  }

  private static RequestShape copy(RequestShape shape) {
    return shape
        .withCopySource()
        .headers(
            "x-amz-copy-source-if-match",
            "x-amz-copy-source-if-none-match",
            "x-amz-copy-source-if-modified-since",
            "x-amz-copy-source-if-unmodified-since");
  }

  private static RequestShape read(RequestShape shape) {
    return shape
        .parameters("versionId", "partNumber", "response-cache-control", "response-expires")
        .parameters("response-content-type", "response-content-language")
        .parameters("response-content-disposition", "response-content-encoding")
        .headers("if-match", "if-none-match", "if-modified-since", "if-unmodified-since")
        .headers("range", "if-range", "x-amz-checksum-mode");
  }

  /** Returns a request's route. Throws NotImplemented if any part of it would be ignored. */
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
}
