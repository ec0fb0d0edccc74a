package dev.ringo.http.s3.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.xml.XmlWriter;
import dev.ringo.objects.Bucket;
import dev.ringo.retention.BucketRules;
import dev.ringo.retention.PublicGrant;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Accepts the ACLs that change nothing, and reports {@code private}. */
record AclRequests(ObjectStore store) {

  private static final String CANONICAL_USER =
      "xmlns:xsi=\"http://www.w3.org/2001/XMLSchema-instance\" xsi:type=\"CanonicalUser\"";

  /** There is only one owner, so these are the same. */
  private static final Set<String> PRIVATE =
      Set.of("", "private", "bucket-owner-read", "bucket-owner-full-control");

  /** Throws NotImplemented unless the request's ACL, if any, holds already. */
  static void check(S3Request request, BucketRules rules) {
    String acl = request.header("x-amz-acl").orElse("");
    PublicGrant.Action read =
        request.key().isEmpty() ? PublicGrant.Action.LIST_BUCKET : PublicGrant.Action.GET_OBJECT;
    if (!PRIVATE.contains(acl)
        && !(acl.equals("public-read") && rules.isPublic(read, request.key()))) {
      throw S3Error.NOT_IMPLEMENTED.exception(
          "An ACL cannot grant access. For public-read, first make the bucket or the prefix public with a bucket policy.");
    }
  }

  CompletionStage<HttpResponse> get(S3Request request, Bucket bucket) {
    XmlWriter xml = S3Replies.addOwner(XmlWriter.document("AccessControlPolicy"));
    xml.start("AccessControlList").start("Grant").start("Grantee", CANONICAL_USER);
    xml.add("ID", S3Replies.OWNER).add("DisplayName", S3Replies.OWNER).end();
    return ifExists(request, bucket, S3Replies.xml(xml.add("Permission", "FULL_CONTROL")));
  }

  CompletionStage<HttpResponse> put(S3Request request, Bucket bucket) {
    return request
        .body()
        .document(
            Arguments.MAX_DOCUMENT_BYTES,
            body -> {
              if (body.length > 0 || request.header("x-amz-acl").isEmpty()) {
                throw S3Error.NOT_IMPLEMENTED.exception("Only canned ACLs are supported.");
              }
              check(request, bucket.rules());
              return ifExists(request, bucket, S3Replies.OK);
            });
  }

  private CompletionStage<HttpResponse> ifExists(
      S3Request request, Bucket bucket, HttpResponse reply) {
    return request.key().isEmpty()
        ? completedFuture(reply)
        : ObjectReads.find(store, request, bucket).thenApply(found -> reply);
  }
}
