package dev.ringo.http.s3.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.HttpResponse;
import akka.japi.Pair;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.bucket.MultipartUploads;
import dev.ringo.bucket.ObjectStore;
import dev.ringo.client.internal.Content;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.http.s3.exchange.ContentStream;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.exchange.SpooledContent;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.Upload;
import dev.ringo.objects.UploadedPart;
import dev.ringo.objects.WriteOptions;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/**
 * One put or copy that exceeds the limit of a value. It is stored as a multipart upload, one part
 * at a time, and completed only after the whole content has been verified.
 */
final class SplitWrite {

  /** S3's limit for a single request. */
  private static final long MAX_BYTES = 5L << 30;

  private static final long MAX_PART_BYTES = 32 << 20;

  private final GatewayContext context;
  private final MultipartUploads uploads;
  private final Bucket bucket;
  private final Upload upload;
  private final ContentStream content;
  private final SinkQueueWithCancel<ByteString> input;
  private final SortedMap<Integer, String> etags = new TreeMap<>();

  /** Bytes that were pulled from the input and belong to the next part. */
  private ByteString surplus = ByteString.emptyByteString();

  private SplitWrite(
      GatewayContext context,
      MultipartUploads uploads,
      Bucket bucket,
      Upload upload,
      ContentStream content) {
    this.context = context;
    this.uploads = uploads;
    this.bucket = bucket;
    this.upload = upload;
    this.content = content;
    this.input =
        content
            .bytes()
            .filter(bytes -> !bytes.isEmpty())
            .runWith(
                Sink.<ByteString>queue().addAttributes(akka.stream.Attributes.inputBuffer(1, 1)),
                context.materializer());
  }

  /** Whether content of a length must be split, and the limit of a value allows parts. */
  static boolean isNeeded(GatewayContext context, long length) {
    long max = context.client().limits().max();
    return length > max && max >= UploadedPart.MIN_BYTES;
  }

  /** Stores a version. Its ETag is the MD5 of the whole content, as for any other put. */
  static CompletionStage<MultipartUploads.Completed> run(
      GatewayContext context, ObjectStore store, NewObject object, ContentStream content) {
    if (content.length() > MAX_BYTES) {
      throw S3Error.ENTITY_TOO_LARGE.exception("An object above 5 GiB needs a multipart upload.");
    }
    MultipartUploads uploads = store.uploads(object.bucket());
    return uploads
        .create(object.key(), object.metadata())
        .thenCompose(id -> uploads.index().require(object.key(), id))
        .thenCompose(
            upload ->
                new SplitWrite(context, uploads, object.bucket(), upload, content)
                    .write(object.options()));
  }

  private CompletionStage<MultipartUploads.Completed> write(WriteOptions options) {
    return putPartsFrom(0)
        .thenCompose(stored -> verify())
        .thenCompose(verified -> complete(verified, options))
        .exceptionallyCompose(this::abort);
  }

  private CompletionStage<Void> putPartsFrom(long offset) {
    long size =
        Math.min(
            content.length() - offset, Math.min(MAX_PART_BYTES, context.client().limits().max()));
    return size == 0
        ? completedFuture(null)
        : SpooledContent.receive(
                new Uploads(context),
                Source.unfoldAsync(size, this::take),
                size,
                bucket.name(),
                this::putPart)
            .thenCompose(stored -> putPartsFrom(offset + size));
  }

  /** Returns how many bytes a part still lacks after its next ones, and those. */
  private CompletionStage<Optional<Pair<Long, ByteString>>> take(long missing) {
    if (missing == 0) {
      return completedFuture(Optional.empty());
    }
    CompletionStage<ByteString> next =
        surplus.isEmpty()
            ? input.pull().thenApply(bytes -> bytes.orElseThrow(this::endedEarly))
            : completedFuture(surplus);
    return next.thenApply(
        bytes -> {
          int size = (int) Math.min(missing, bytes.size());
          surplus = bytes.drop(size);
          return Optional.of(Pair.create(missing - size, bytes.take(size)));
        });
  }

  /** The verification throws a more specific error, such as that of a chunk's signature. */
  private S3Exception endedEarly() {
    ContentStream.Verified unused = content.verify().get();
    return S3Exception.of(Refusal.TRUNCATED);
  }

  private CompletionStage<HttpResponse> putPart(Uploads.Upload part) {
    int number = etags.size() + 1;
    return uploads
        .putPart(upload, number, new Content(part.bytes(), part.file()), Attributes.NONE)
        .thenAccept(etag -> etags.put(number, etag))
        .thenApply(stored -> S3Replies.OK);
  }

  /** Waits for the end of the input, where a trailer may follow the last byte. */
  private CompletionStage<ContentStream.Verified> verify() {
    return Source.completionStage(input.pull())
        .completionTimeout(context.bodies().timeout())
        .mapError(TimeoutException.class, late -> S3Exception.of(Refusal.TOO_SLOW))
        .runWith(Sink.head(), context.materializer())
        .thenApply(
            more -> {
              if (more.isPresent() || !surplus.isEmpty()) {
                throw S3Error.INCOMPLETE_BODY.exception("The content exceeds its declared length.");
              }
              return content.verify().get();
            });
  }

  private CompletionStage<MultipartUploads.Completed> complete(
      ContentStream.Verified verified, WriteOptions options) {
    Attributes attributes = NewObject.withDigests(upload.attributes(), verified);
    return uploads.complete(upload.key(), upload.id(), etags, (same, parts) -> attributes, options);
  }

  /** If the abort fails too, the upload is cleaned up as an abandoned one. */
  private <T> CompletionStage<T> abort(Throwable failure) {
    return uploads
        .abort(upload.key(), upload.id())
        .handle((wasOpen, abortFailure) -> failure)
        .thenCompose(
            cause -> {
              input.cancel();
              return CompletableFuture.failedFuture(cause);
            });
  }
}
