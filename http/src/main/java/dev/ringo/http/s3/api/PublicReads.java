package dev.ringo.http.s3.api;

import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.retention.BucketRules;
import dev.ringo.retention.PublicGrant.Action;

/** Decides which requests a bucket's policy allows to anybody. */
public final class PublicReads {

  private PublicReads() {}

  public static boolean allows(BucketRules rules, S3Request request) {
    return switch (S3Route.of(request)) {
      // An override would let any link serve a stored file as a web page.
      case GET_OBJECT, HEAD_OBJECT ->
          request.parameters().keySet().stream().noneMatch(name -> name.startsWith("response-"))
              && rules.isPublic(
                  request.parameter("versionId").isPresent()
                      ? Action.GET_OBJECT_VERSION
                      : Action.GET_OBJECT,
                  request.key());
      case LIST_OBJECTS, LIST_OBJECTS_V2, HEAD_BUCKET ->
          rules.isPublic(Action.LIST_BUCKET, request.parameter("prefix").orElse(""));
      case GET_BUCKET_LOCATION -> rules.isPublic(Action.GET_BUCKET_LOCATION, "");
      default -> false;
    };
  }
}
