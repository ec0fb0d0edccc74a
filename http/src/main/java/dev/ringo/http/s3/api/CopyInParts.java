package dev.ringo.http.s3.api;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.bucket.MultipartUploads;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.client.ValueLimits;
import dev.ringo.format.Metadata;
import dev.ringo.http.exchange.ByteRange;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.http.s3.exchange.ChecksumAlgorithm;
import dev.ringo.http.s3.exchange.S3Body;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.Upload;
import dev.ringo.objects.UploadedPart;
import dev.ringo.objects.WriteOptions;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** One CopyObject of a source that is too large for a single value, as a multipart upload. */
final class CopyInParts {

  /** S3's limit for one request. */
  private static final long MAX_BYTES = 5L << 30;

  private static final long MAX_PART_BYTES = 32 << 20;

  private final GatewayContext context;
  private final MultipartRequests requests;
  private final MultipartUploads uploads;
  private final Bucket target;
  private final CopySource source;
  private final Optional<ChecksumAlgorithm> algorithm;
  private final SortedMap<Integer, String> etags = new TreeMap<>();

  CopyInParts(
      GatewayContext context,
      ObjectStore store,
      Bucket target,
      CopySource source,
      Optional<ChecksumAlgorithm> algorithm) {
    this.context = context;
    this.requests = new MultipartRequests(context, store);
    this.uploads = store.uploads(target);
    this.target = target;
    this.source = source;
    this.algorithm = algorithm;
  }

  static boolean suits(long size, ValueLimits limits) {
    return size > limits.max() && size <= MAX_BYTES && limits.max() >= UploadedPart.MIN_BYTES;
  }

  /** Creates the object, or else aborts the upload. */
  CompletionStage<MultipartUploads.Completed> run(
      String key, Metadata metadata, WriteOptions options) {
    return uploads
        .create(key, metadata)
        .thenCompose(
            id ->
                uploads
                    .index()
                    .require(key, id)
                    .thenCompose(upload -> copyFrom(0, upload))
                    .thenCompose(
                        done -> uploads.complete(key, id, etags, this::attributesOf, options))
                    .exceptionallyCompose(
                        thrown -> uploads.abort(key, id).thenCompose(any -> failedFuture(thrown))));
  }

  private CompletionStage<Upload> copyFrom(long offset, Upload upload) {
    long size = source.version().size();
    long end = Math.min(size, offset + Math.min(MAX_PART_BYTES, context.client().limits().max()));
    return source
        .receive(
            context,
            new ByteRange(offset, end),
            target.name(),
            algorithm,
            payload -> write(upload, payload))
        .thenCompose(
            reply -> {
              if (reply.status().isFailure()) {
                throw S3Exception.of(reply.getAttribute(Refusal.ATTRIBUTE).orElseThrow());
              }
              return end == size ? completedFuture(upload) : copyFrom(end, upload);
            });
  }

  private CompletionStage<HttpResponse> write(Upload upload, S3Body.Payload payload) {
    int number = etags.size() + 1;
    return requests
        .write(target, upload, number, payload)
        .thenAccept(etag -> etags.put(number, etag))
        .thenApply(done -> S3Replies.OK);
  }

  private Attributes attributesOf(Upload upload, List<UploadedPart> parts) {
    return ObjectChecksum.addTo(
        upload.attributes(),
        algorithm.map(name -> new UploadChecksum(name, !name.isCrc()).combine(parts)));
  }
}
