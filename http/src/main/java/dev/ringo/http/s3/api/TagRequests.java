package dev.ringo.http.s3.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.objects.Bucket;
import dev.ringo.request.object.StoredObject;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Reads and replaces the tags of buckets and objects. */
record TagRequests(ObjectStore store) {

  CompletionStage<HttpResponse> getOfBucket(S3Request request, Bucket bucket) {
    if (bucket.tags().isEmpty()) {
      throw S3Error.NO_SUCH_TAG_SET.exception("The bucket has no tags.");
    }
    return completedFuture(Tags.reply(bucket.tags()));
  }

  CompletionStage<HttpResponse> putOfBucket(S3Request request, Bucket bucket) {
    return request
        .body()
        .document(
            Arguments.MAX_DOCUMENT_BYTES,
            body -> setOfBucket(bucket, Tags.inDocument(body, Tags.MAX_PER_BUCKET)));
  }

  CompletionStage<HttpResponse> deleteOfBucket(S3Request request, Bucket bucket) {
    return setOfBucket(bucket, Map.of());
  }

  private CompletionStage<HttpResponse> setOfBucket(Bucket bucket, Map<String, String> tags) {
    return store.buckets().setTags(bucket, tags).thenApply(changed -> S3Replies.NO_CONTENT);
  }

  CompletionStage<HttpResponse> getOfObject(S3Request request, Bucket bucket) {
    return ObjectReads.find(store, request, bucket)
        .thenApply(StoredObject::version)
        .thenApply(
            version ->
                Tags.reply(version.attributes().tags())
                    .addHeaders(S3Replies.version(bucket, version.id())));
  }

  CompletionStage<HttpResponse> putOfObject(S3Request request, Bucket bucket) {
    return request
        .body()
        .document(
            Arguments.MAX_DOCUMENT_BYTES,
            body ->
                setOfObject(
                    request, bucket, Tags.inDocument(body, Tags.MAX_PER_OBJECT), S3Replies.OK));
  }

  CompletionStage<HttpResponse> deleteOfObject(S3Request request, Bucket bucket) {
    return setOfObject(request, bucket, Map.of(), S3Replies.NO_CONTENT);
  }

  private CompletionStage<HttpResponse> setOfObject(
      S3Request request, Bucket bucket, Map<String, String> tags, HttpResponse reply) {
    return store
        .setTags(bucket, request.key(), Arguments.version(request), tags)
        .thenApply(id -> reply.addHeaders(S3Replies.version(bucket, id)));
  }
}
