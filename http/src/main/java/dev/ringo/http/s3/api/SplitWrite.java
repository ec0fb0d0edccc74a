package dev.ringo.http.s3.api;

import dev.ringo.bucket.MultipartUploads;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.s3.exchange.ContentStream;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Upload;
import dev.ringo.objects.UploadedPart;
import dev.ringo.objects.WriteOptions;
import dev.ringo.request.object.Content;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Stores a put, a copy or a part that exceeds the limit of a value. It takes effect only after the
 * whole content has been verified.
 */
final class SplitWrite {

  private static final long PART_BYTES = 32 << 20;

  /** Larger, because an object can have 10,000 parts, and its manifest lists all their segments. */
  private static final long SEGMENT_BYTES = 100 << 20;

  private SplitWrite() {}

  /**
   * Stores a version as a multipart upload. Its ETag is the MD5 of the whole content, as for any
   * other put.
   */
  static CompletionStage<MultipartUploads.Completed> ofObject(
      GatewayContext context, ObjectStore store, NewObject object, ContentStream content) {
    MultipartUploads uploads = store.uploads(object.bucket());
    return store
        .checkPut(object.bucket(), object.key(), object.options())
        .thenCompose(holds -> uploads.create(object.key(), object.metadata()))
        .thenCompose(id -> uploads.index().require(object.key(), id))
        .thenCompose(
            upload ->
                write(
                    uploads,
                    upload,
                    new Segments(context, object.bucket().name(), content, PART_BYTES),
                    object.options()));
  }

  private static CompletionStage<MultipartUploads.Completed> write(
      MultipartUploads uploads, Upload upload, Segments segments, WriteOptions options) {
    SortedMap<Integer, String> etags = new TreeMap<>();
    return segments
        .forEach(
            part ->
                uploads
                    .putPart(upload, etags.size() + 1, part, Attributes.NONE)
                    .thenAccept(etag -> etags.put(etags.size() + 1, etag)))
        .thenCompose(
            total ->
                uploads.complete(
                    upload.key(),
                    upload.id(),
                    etags,
                    (same, parts) -> NewObject.withDigests(upload.attributes(), total.digests()),
                    options))
        // If the abort fails too, the upload is cleaned up as an abandoned one.
        .exceptionallyCompose(
            failure ->
                uploads
                    .abort(upload.key(), upload.id())
                    .handle((wasOpen, abortFailure) -> failure)
                    .thenCompose(CompletableFuture::failedFuture))
        .whenComplete((completed, failure) -> segments.cancel());
  }

  /** Stores a part in segments. Those of a failed attempt stay until the upload ends. */
  static CompletionStage<ContentStream.Verified> ofPart(
      GatewayContext context,
      MultipartUploads uploads,
      Upload upload,
      int number,
      ContentStream content) {
    String attempt = UUID.randomUUID().toString();
    Segments segments =
        new Segments(context, uploads.index().bucket().name(), content, SEGMENT_BYTES);
    return segments
        .forEach(
            segment -> uploads.putPart(upload, number, segment, UploadedPart.segmentOf(attempt)))
        .thenCompose(
            total ->
                uploads
                    .putPart(
                        upload,
                        number,
                        Content.EMPTY,
                        NewObject.withDigests(
                            UploadedPart.commitOf(attempt, total.size()), total.digests()))
                    .thenApply(etag -> total.digests()))
        .whenComplete((digests, failure) -> segments.cancel());
  }
}
