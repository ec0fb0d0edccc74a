package dev.ringo.http.s3.api;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.client.internal.Content;
import dev.ringo.format.Metadata;
import dev.ringo.http.exchange.ByteRange;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.s3.exchange.Checksum;
import dev.ringo.http.s3.exchange.ChecksumAlgorithm;
import dev.ringo.http.s3.exchange.S3Body;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.xml.XmlWriter;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.VersionId;
import dev.ringo.objects.WriteOptions;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Serves PutObject and CopyObject. */
record ObjectWrites(GatewayContext context, ObjectStore store) {

  CompletionStage<HttpResponse> put(S3Request request, Bucket bucket) {
    Metadata metadata = ObjectHeaders.ofNewObject(request, bucket);
    WriteOptions options = Conditions.ofWrite(request, bucket);
    return request
        .body()
        .object(
            bucket.name(),
            payload ->
                write(request, bucket, payload, metadata, options)
                    .thenApply(
                        id ->
                            S3Replies.OK
                                .addHeader(S3Replies.etag(etagOf(payload)))
                                .addHeaders(S3Replies.newVersion(id))
                                .addHeaders(ObjectChecksum.headers(payload.checksum()))));
  }

  CompletionStage<HttpResponse> copy(S3Request request, Bucket bucket) {
    return CopySource.find(store, request).thenCompose(source -> copy(request, bucket, source));
  }

  private CompletionStage<HttpResponse> copy(S3Request request, Bucket bucket, CopySource source) {
    ObjectVersion original = source.version();
    boolean replacesMetadata = replaces(request, "x-amz-metadata-directive");
    Optional<ChecksumAlgorithm> requested =
        request.header("x-amz-checksum-algorithm").map(ChecksumAlgorithm::named);
    boolean isOntoItself =
        source.isCurrent()
            && source.key().equals(request.key())
            && source.bucket().name().equals(bucket.name());
    if (isOntoItself && !replacesMetadata && requested.isEmpty()) {
      throw S3Error.INVALID_REQUEST.exception(
          "A copy of an object onto itself must replace its metadata or its checksum.");
    }
    Metadata tagged =
        ObjectHeaders.withTags(
            replacesMetadata
                ? ObjectHeaders.metadataIn(request)
                : ObjectHeaders.metadataOf(original),
            replaces(request, "x-amz-tagging-directive")
                ? Tags.inHeader(request)
                : original.attributes().tags());
    Metadata metadata = LockHeaders.addTo(tagged, request, bucket);
    WriteOptions options = Conditions.ofWrite(request, bucket);
    Optional<ChecksumAlgorithm> algorithm =
        requested.or(() -> ObjectChecksum.of(original.attributes()).map(Checksum::algorithm));
    if (CopyInParts.suits(original.size(), context.client().limits())) {
      return new CopyInParts(context, store, bucket, source, algorithm)
          .run(request.key(), metadata, options)
          .thenApply(
              copy ->
                  copied(
                          copy.attributes().etag().orElseThrow(),
                          ObjectChecksum.of(copy.attributes()),
                          copy.version())
                      .addHeaders(source.headers()));
    }
    return source.receive(
        context,
        new ByteRange(0, original.size()),
        bucket.name(),
        algorithm,
        payload ->
            write(request, bucket, payload, metadata, options)
                .thenApply(
                    id ->
                        copied(etagOf(payload), payload.checksum(), id)
                            .addHeaders(source.headers())));
  }

  private static boolean replaces(S3Request request, String directive) {
    return switch (request.header(directive).orElse("COPY")) {
      case "COPY" -> false;
      case "REPLACE" -> true;
      default -> throw Arguments.invalid(directive + " must be COPY or REPLACE.");
    };
  }

  private static HttpResponse copied(String etag, Optional<Checksum> sum, VersionId id) {
    long seconds = id.isNull() ? Instant.now().getEpochSecond() : id.entry().seconds();
    XmlWriter xml =
        XmlWriter.document("CopyObjectResult")
            .add("ETag", S3Replies.quoted(etag))
            .add("LastModified", Instant.ofEpochSecond(seconds));
    sum.ifPresent(checksum -> ObjectChecksum.write(xml, checksum));
    return S3Replies.xml(xml).addHeaders(S3Replies.newVersion(id));
  }

  private CompletionStage<VersionId> write(
      S3Request request,
      Bucket bucket,
      S3Body.Payload payload,
      Metadata metadata,
      WriteOptions options) {
    Content content = new Content(payload.upload().bytes(), payload.upload().file());
    Metadata tagged = Attributes.of(metadata).withEtag(etagOf(payload)).applyTo(metadata);
    return store.put(
        bucket, request.key(), content, ObjectChecksum.addTo(tagged, payload.checksum()), options);
  }

  private static String etagOf(S3Body.Payload payload) {
    return HexFormat.of().formatHex(payload.md5());
  }
}
