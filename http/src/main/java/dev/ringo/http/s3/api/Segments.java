package dev.ringo.http.s3.api;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.japi.Pair;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.SinkQueueWithCancel;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.http.s3.exchange.ContentStream;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.exchange.SpooledContent;
import dev.ringo.objects.UploadedPart;
import dev.ringo.request.object.Content;
import dev.ringo.ring.DomainName;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * Cuts content that exceeds the limit of a value into segments, and stores one at a time. Its steps
 * run one after the other.
 */
final class Segments implements SplitWrite.Pieces {

  /** S3's limit for a single request. */
  private static final long MAX_BYTES = 5L << 30;

  /** The size in bytes and the digests of the whole content. */
  record Total(long size, ContentStream.Verified digests) {}

  private final GatewayContext context;
  private final DomainName bucket;
  private final ContentStream content;
  private final long segmentBytes;
  private final SinkQueueWithCancel<ByteString> input;

  /** Bytes that were pulled from the input and are in no segment yet. */
  private ByteString surplus = ByteString.emptyByteString();

  private boolean hasEnded;
  private long size;

  /** Begins to read the content, so {@link #forEach} must follow. */
  Segments(GatewayContext context, DomainName bucket, ContentStream content, long segmentBytes) {
    this.context = context;
    this.bucket = bucket;
    this.content = content;
    this.segmentBytes = Math.min(segmentBytes, context.client().limits().max());
    this.input =
        content
            .bytes()
            .filter(bytes -> !bytes.isEmpty())
            .runWith(
                Sink.<ByteString>queue().addAttributes(akka.stream.Attributes.inputBuffer(1, 1)),
                context.materializer());
  }

  /** Throws if content of a length is more than one put, part or copy may have. */
  static void checkRequestSize(long length) {
    if (length > MAX_BYTES) {
      throw S3Error.ENTITY_TOO_LARGE.exception(
          "One request can store at most 5 GiB. Use a multipart upload with smaller parts.");
    }
  }

  /** Whether content of a length must be cut, and the limit of a value allows that. */
  static boolean areNeeded(GatewayContext context, long length) {
    long max = context.client().limits().max();
    return length > max && max >= UploadedPart.MIN_BYTES;
  }

  @Override
  public CompletionStage<Total> forEach(Function<Content, CompletionStage<?>> store) {
    return SpooledContent.receive(
            new Uploads(context),
            Source.unfoldAsync(segmentBytes, this::take),
            OptionalLong.empty(),
            bucket,
            segment ->
                store
                    .apply(new Content(segment.bytes(), segment.file()))
                    .thenApply(stored -> S3Replies.OK))
        .thenCompose(stored -> hasMore())
        .thenCompose(
            hasMore ->
                hasMore
                    ? forEach(store)
                    : completedFuture(new Total(size, content.verify().get())));
  }

  @Override
  public void cancel() {
    input.cancel();
  }

  /** Returns how many bytes a segment still lacks after its next ones, and those. */
  private CompletionStage<Optional<Pair<Long, ByteString>>> take(long missing) {
    return (missing == 0 ? completedFuture(false) : hasMore())
        .thenApply(
            hasMore -> {
              ByteString taken = surplus.take((int) Math.min(missing, surplus.size()));
              surplus = surplus.drop(taken.size());
              size += taken.size();
              return hasMore
                  ? Optional.of(Pair.create(missing - taken.size(), taken))
                  : Optional.empty();
            });
  }

  private CompletionStage<Boolean> hasMore() {
    if (hasEnded || !surplus.isEmpty()) {
      return completedFuture(!hasEnded);
    }
    return input
        .pull()
        .toCompletableFuture()
        .copy()
        .orTimeout(context.bodies().timeout().toNanos(), TimeUnit.NANOSECONDS)
        .exceptionallyCompose(
            failure ->
                failedFuture(
                    failure instanceof TimeoutException
                        ? S3Exception.of(Refusal.TOO_SLOW)
                        : failure))
        .thenApply(
            next -> {
              hasEnded = next.isEmpty();
              surplus = next.orElse(surplus);
              return !hasEnded;
            });
  }
}
