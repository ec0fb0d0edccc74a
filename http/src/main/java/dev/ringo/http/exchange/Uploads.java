package dev.ringo.http.exchange;

import akka.Done;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpProtocols;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.RequestEntity;
import akka.http.scaladsl.model.EntityStreamException;
import akka.stream.Attributes;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.util.ByteString;
import dev.ringo.client.RingoClient;
import dev.ringo.model.ValueLimits;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.blob.SpooledBlob;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Receives complete request bodies, within a budget. Reads a refused body up to a limit before
 * replying, as the client might miss the reply otherwise.
 */
public final class Uploads {

  private static final String DISK = "ringo.value.dispatcher";

  /** Limits the number of a body's parts that wait for the disk. */
  private static final Attributes SMALL_BUFFER = Attributes.inputBuffer(2, 4);

  /** A part that waits for the disk also stands for one that backs up in its connection. */
  private static final long QUEUED_COPIES = 2;

  /** Hashing a larger body takes long enough to delay the other connections of its thread. */
  private static final int MAX_BYTES_ON_EVENT_LOOP = 32 * 1024;

  /** A complete body, in memory or in a file. */
  public record Upload(byte[] bytes, Optional<SpooledBlob> file) {}

  public interface Store {
    CompletionStage<HttpResponse> store(Upload upload);
  }

  /**
   * A content coding that is removed while a body arrives.
   *
   * @param length of the decoded body, if known
   * @param decoder gets each part in order, and must not throw
   */
  public record Coding(OptionalLong length, UnaryOperator<ByteString> decoder) {
    static Coding identity(HttpRequest request) {
      return new Coding(request.entity().getContentLengthOption(), UnaryOperator.identity());
    }
  }

  private final GatewayContext context;
  private final Executor disk;

  public Uploads(GatewayContext context) {
    this.context = context;
    this.disk = context.materializer().system().dispatchers().lookup(DISK);
  }

  /** Returns an error if the body could not be stored as its sender intends. */
  public static Optional<HttpResponse> refusal(Call write) {
    Optional<String> encoding =
        write
            .header("Content-Encoding")
            .filter(value -> write.route() != Route.VALUES && write.route() != Route.VERSIONS)
            .filter(value -> !value.isEmpty() && !value.equalsIgnoreCase("identity"));
    // Over HTTP/1.0 Akka HTTP cannot tell an empty body from one of unknown length.
    boolean isWithoutLength =
        write.request().protocol().equals(HttpProtocols.HTTP_1_0)
            && write.request().entity().isKnownEmpty();
    if (encoding.isEmpty() && !isWithoutLength) {
      return Optional.empty();
    }
    HttpResponse refusal =
        encoding.isEmpty()
            ? ErrorCode.LENGTH_REQUIRED.reply(
                "Over HTTP/1.0 a body needs a Content-Length above 0. Send an empty one over"
                    + " HTTP/1.1.")
            : ErrorCode.UNSUPPORTED_ENCODING.reply(
                "The Content-Encoding "
                    + encoding.get()
                    + " would not be kept with the value: decode the body, or send it without"
                    + " this header and decode it after you have read it.");
    return Optional.of(Replies.notStored(refusal));
  }

  /** Receives a body of at most {@code maxBytes} into memory. */
  public CompletionStage<HttpResponse> receive(HttpRequest request, int maxBytes, Store store) {
    return receive(request, Coding.identity(request), maxBytes, store);
  }

  /** Decodes a body to at most {@code maxBytes} in memory. */
  public CompletionStage<HttpResponse> receive(
      HttpRequest request, Coding coding, int maxBytes, Store store) {
    IncomingBody.Files none =
        () -> {
          throw new IllegalStateException("an inline value needs no file");
        };
    return receive(request, coding, new ValueLimits(maxBytes, maxBytes), none, store);
  }

  /** Receives a value for a domain. A large one is spooled, and replicated as it arrives. */
  public CompletionStage<HttpResponse> receive(
      HttpRequest request, DomainName domain, Store store) {
    return receive(request, Coding.identity(request), domain, store);
  }

  /** Decodes a body to a value for a domain. */
  public CompletionStage<HttpResponse> receive(
      HttpRequest request, Coding coding, DomainName domain, Store store) {
    RingoClient client = context.client();
    return receive(request, coding, client.limits(), () -> client.receive(domain), store);
  }

  private CompletionStage<HttpResponse> receive(
      HttpRequest request,
      Coding coding,
      ValueLimits limits,
      IncomingBody.Files files,
      Store store) {
    RequestEntity entity = request.entity();
    OptionalLong declared = coding.length();
    long expected = declared.orElse(0);
    Charge charge = Charge.to(context.budgets().uploads());
    if (expected > limits.max()) {
      return refuse(request, IncomingBody.tooLarge(limits));
    } else if (!context.budgets().uploads().makeRoom(Math.min(expected, limits.inline()))) {
      return refuse(request, Refusal.TOO_MANY_PUTS);
    }
    IncomingBody body = new IncomingBody(declared, limits, context.bodies().drain(), charge, files);
    if (entity instanceof HttpEntity.Strict strict && expected <= limits.inline()) {
      body.add(coding.decoder().apply(strict.getData()));
      return body.finish(Optional.empty(), store);
    }
    return receive(
        new StreamedBody(request, context.bodies().timeout(), charge), coding, limits, body, store);
  }

  private CompletionStage<HttpResponse> receive(
      StreamedBody parts, Coding coding, ValueLimits limits, IncomingBody body, Store store) {
    long max = coding.length().orElse(limits.max());
    boolean mayBeBlob = max > limits.inline();
    Executor hashing = max > MAX_BYTES_ON_EVENT_LOOP ? ForkJoinPool.commonPool() : Runnable::run;
    Predicate<ByteString> consume = part -> body.add(coding.decoder().apply(part));
    return parts
        .parts()
        .runWith(mayBeBlob ? onDisk(consume, parts) : sinkOf(consume), context.materializer())
        .handleAsync(
            (done, failure) ->
                body.finish(
                    failure == null ? parts.readError() : Optional.of(parts.failure()), store),
            mayBeBlob ? disk : hashing)
        .thenCompose(answer -> answer);
  }

  private static Sink<ByteString, CompletionStage<Done>> sinkOf(Predicate<ByteString> consume) {
    return Flow.<ByteString>create().takeWhile(consume::test).toMat(Sink.ignore(), Keep.right());
  }

  /** Consumes parts on the disk's threads, and charges for those that wait. */
  private Sink<ByteString, CompletionStage<Done>> onDisk(
      Predicate<ByteString> consume, StreamedBody body) {
    Charge queued = Charge.to(context.budgets().uploads());
    Predicate<ByteString> releasing =
        part -> {
          boolean wantsMore = consume.test(part);
          queued.add(-QUEUED_COPIES * part.size());
          return wantsMore;
        };
    return Flow.<ByteString>create()
        .map(
            part -> {
              if (!queued.overdraw(QUEUED_COPIES * part.size())) {
                throw body.abort(Refusal.TOO_MANY_PUTS);
              }
              return part;
            })
        .toMat(
            sinkOf(releasing).async(DISK).addAttributes(SMALL_BUFFER),
            (nothing, done) ->
                done.whenCompleteAsync((end, failure) -> queued.close(), Runnable::run));
  }

  /** Returns a body for a reader that keeps none of it in memory. */
  public StreamedBody stream(HttpRequest request) {
    return new StreamedBody(
        request, context.bodies().timeout(), Charge.to(context.budgets().uploads()));
  }

  /** Returns the threads for work on received blobs. */
  public Executor disk() {
    return disk;
  }

  /** Deletes a received blob that will not be stored. Does not block. */
  public void discard(SpooledBlob file) {
    disk.execute(file::delete);
  }

  private CompletionStage<HttpResponse> refuse(HttpRequest request, Refusal refusal) {
    return drain(request).thenApply(done -> Replies.notStored(refusal.reply()));
  }

  /**
   * Reads and discards a body, unless it is too large. Returns an error if the body is truncated.
   */
  public CompletionStage<Optional<Refusal>> drain(HttpRequest request) {
    RequestEntity entity = request.entity();
    boolean shouldDrain =
        entity.getContentLengthOption().orElse(0) <= context.bodies().drain()
            && request.getHeader("Expect").isEmpty();
    if (entity instanceof HttpEntity.Strict || !shouldDrain) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return entity
        .getDataBytes()
        // Progress does not count here, or anybody could hold a connection without credentials.
        .completionTimeout(context.bodies().timeout())
        .runWith(Sink.ignore(), context.materializer())
        .handle(
            (done, failure) ->
                failure instanceof EntityStreamException
                    ? Optional.of(Refusal.TRUNCATED)
                    : Optional.empty());
  }
}
