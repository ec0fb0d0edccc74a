package dev.ringo.http.s3.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import dev.ringo.bucket.Buckets;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.objects.Bucket;
import dev.ringo.retention.BucketRules;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.PublicGrant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Reads and replaces a bucket's CORS rules, lifecycle rules and policy. */
record RuleRequests(Buckets buckets) {

  /** S3's default. It means nothing without transitions, but OpenTofu waits to read it back. */
  private static final RawHeader TRANSITION_MINIMUM =
      RawHeader.create("x-amz-transition-default-minimum-object-size", "all_storage_classes_128K");

  CompletionStage<HttpResponse> getCors(S3Request request, Bucket bucket) {
    return completedFuture(
        S3Replies.xml(
            CorsDocument.write(
                require(bucket.rules().cors(), S3Error.NO_SUCH_CORS_CONFIGURATION))));
  }

  CompletionStage<HttpResponse> putCors(S3Request request, Bucket bucket) {
    return put(request, bucket, body -> new PolicyChange.SetCors(CorsDocument.parse(body)));
  }

  CompletionStage<HttpResponse> getLifecycle(S3Request request, Bucket bucket) {
    return completedFuture(
        S3Replies.xml(
                LifecycleDocument.write(
                    require(bucket.rules().lifecycle(), S3Error.NO_SUCH_LIFECYCLE_CONFIGURATION)))
            .addHeader(TRANSITION_MINIMUM));
  }

  CompletionStage<HttpResponse> putLifecycle(S3Request request, Bucket bucket) {
    if (!request.header(TRANSITION_MINIMUM.name()).stream()
        .allMatch(TRANSITION_MINIMUM.value()::equals)) {
      throw Arguments.invalid(
          "There is only one storage class. Remove the minimum object size of transitions.");
    }
    return put(
            request, bucket, body -> new PolicyChange.SetLifecycle(LifecycleDocument.parse(body)))
        .thenApply(reply -> reply.addHeader(TRANSITION_MINIMUM));
  }

  CompletionStage<HttpResponse> getPolicy(S3Request request, Bucket bucket) {
    List<PublicGrant> grants = require(bucket.rules().grants(), S3Error.NO_SUCH_BUCKET_POLICY);
    return completedFuture(
        S3Replies.OK.withEntity(
            ContentTypes.APPLICATION_JSON, new PolicyDocument(request.bucket()).write(grants)));
  }

  CompletionStage<HttpResponse> putPolicy(S3Request request, Bucket bucket) {
    return put(
            request,
            bucket,
            body -> new PolicyChange.SetGrants(new PolicyDocument(request.bucket()).parse(body)))
        .thenApply(done -> S3Replies.NO_CONTENT);
  }

  /** Returns the handler of a request without a body. */
  BiFunction<S3Request, Bucket, CompletionStage<HttpResponse>> applying(PolicyChange change) {
    return (request, bucket) ->
        buckets.change(bucket, List.of(change)).thenApply(changed -> S3Replies.NO_CONTENT);
  }

  private static <T> List<T> require(List<T> rules, S3Error missing) {
    if (rules.isEmpty()) {
      throw missing.exception("The bucket has no such configuration.");
    }
    return rules;
  }

  private CompletionStage<HttpResponse> put(
      S3Request request, Bucket bucket, Function<byte[], PolicyChange> parser) {
    return request
        .body()
        .document(
            Arguments.MAX_DOCUMENT_BYTES,
            body -> {
              PolicyChange change = parser.apply(body);
              if (!BucketRules.fits(change)) {
                throw Arguments.invalid(
                    "The rules exceed " + BucketRules.MAX_BYTES + " bytes. Combine some of them.");
              }
              return buckets.change(bucket, List.of(change)).thenApply(changed -> S3Replies.OK);
            });
  }
}
