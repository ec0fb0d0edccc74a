package dev.ringo.http.s3.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.xml.XmlWriter;
import dev.ringo.objects.Bucket;
import java.util.concurrent.CompletionStage;

/** Serves the only ACL that buckets and objects can have, {@code private}. */
record AclRequests(ObjectStore store) {

  private static final String CANONICAL_USER =
      "xmlns:xsi=\"http://www.w3.org/2001/XMLSchema-instance\" xsi:type=\"CanonicalUser\"";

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
                throw S3Error.NOT_IMPLEMENTED.exception(
                    "Only the canned ACL private is supported.");
              }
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
