package dev.ringo.http.s3.api;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.bucket.MultipartUploads.Completed;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.format.Metadata;
import dev.ringo.http.exchange.ByteRange;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.s3.exchange.Checksum;
import dev.ringo.http.s3.exchange.ChecksumAlgorithm;
import dev.ringo.http.s3.exchange.ContentStream;
import dev.ringo.http.s3.exchange.S3Body;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.xml.XmlWriter;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.VersionId;
import dev.ringo.objects.WriteOptions;
import dev.ringo.request.object.Content;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Serves PutObject and CopyObject. */
record ObjectWrites(GatewayContext context, ObjectStore store) {

  CompletionStage<HttpResponse> put(S3Request request, Bucket bucket) {
    Metadata metadata = ObjectHeaders.ofNewObject(request, bucket);
    WriteOptions options = Conditions.ofWrite(request);
    NewObject object = new NewObject(bucket, request.key(), metadata, options);
    S3Body body = request.body();
    Segments.checkRequestSize(body.maxLength());
    return Segments.areNeeded(context, body.maxLength())
        ? SplitWrite.ofObject(
                store,
                object,
                SplitWrite.cutter(context, bucket.name(), body.stream(Optional.empty())))
            .thenApply(put -> stored(object, put, put.attributes().size().orElseThrow()))
        : body.object(
            bucket.name(),
            payload ->
                write(object, payload).thenApply(put -> stored(object, put, payload.length())));
  }

  private static HttpResponse stored(NewObject object, Completed put, long size) {
    return S3Replies.OK
        .addHeaders(
            ObjectHeaders.expiration(
                object.bucket(),
                object.key(),
                put.attributes(),
                size,
                put.attributes().modified().orElseGet(Instant::now)))
        .addHeader(S3Replies.etag(put.attributes().etag().orElseThrow()))
        .addHeaders(S3Replies.newVersion(put.version()))
        .addHeaders(ObjectChecksum.headers(ObjectChecksum.of(put.attributes())));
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
    Metadata metadata = ObjectHeaders.withOptions(tagged, request, bucket);
    WriteOptions options = Conditions.ofWrite(request);
    Optional<ChecksumAlgorithm> algorithm =
        requested.or(() -> ObjectChecksum.of(original.attributes()).map(Checksum::algorithm));
    NewObject object = new NewObject(bucket, request.key(), metadata, options);
    store.log().checkLimits(bucket.name(), metadata);
    return store
        .checkPut(bucket, request.key(), options)
        .thenAccept(allowed -> Segments.checkRequestSize(original.size()))
        .thenCompose(
            allowed -> SlowReply.ofCopy(copy(source, object, algorithm), context.materializer()))
        .thenApply(it -> it.addHeaders(source.headers()));
  }

  /** Stores a copy of a whole version of any size. */
  CompletionStage<HttpResponse> copy(
      CopySource source, NewObject object, Optional<ChecksumAlgorithm> algorithm) {
    ByteRange all = new ByteRange(0, source.version().size());
    boolean hasEtag = Attributes.of(object.metadata()).etag().isPresent();
    return new CopyContent(context, source, all, algorithm, hasEtag)
        .store(
            object.bucket().name(),
            (content, digests) -> write(object, content, digests).thenApply(ObjectWrites::copied),
            cutter -> SplitWrite.ofObject(store, object, cutter).thenApply(ObjectWrites::copied));
  }

  private static boolean replaces(S3Request request, String directive) {
    return switch (request.header(directive).orElse("COPY")) {
      case "COPY" -> false;
      case "REPLACE" -> true;
      default -> throw Arguments.invalid(directive + " must be COPY or REPLACE.");
    };
  }

  private static HttpResponse copied(Completed copy) {
    VersionId id = copy.version();
    long seconds = id.isNull() ? Instant.now().getEpochSecond() : id.entry().seconds();
    XmlWriter xml =
        XmlWriter.document("CopyObjectResult")
            .add("ETag", S3Replies.quoted(copy.attributes().etag().orElseThrow()))
            .add("LastModified", Instant.ofEpochSecond(seconds));
    ObjectChecksum.of(copy.attributes()).ifPresent(checksum -> ObjectChecksum.write(xml, checksum));
    return S3Replies.xml(xml).addHeaders(S3Replies.newVersion(id));
  }

  private CompletionStage<Completed> write(NewObject object, S3Body.Payload payload) {
    Content content = new Content(payload.upload().bytes(), payload.upload().file());
    return write(object, content, new ContentStream.Verified(payload.md5(), payload.checksum()));
  }

  private CompletionStage<Completed> write(
      NewObject object, Content content, ContentStream.Verified digests) {
    Attributes attributes = NewObject.withDigests(Attributes.of(object.metadata()), digests);
    return store
        .put(
            object.bucket(),
            object.key(),
            content,
            attributes.applyTo(object.metadata()),
            object.options())
        .thenApply(id -> new Completed(id, attributes));
  }
}
