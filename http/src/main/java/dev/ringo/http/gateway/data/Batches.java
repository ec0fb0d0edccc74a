package dev.ringo.http.gateway.data;

import akka.NotUsed;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.client.PutOptions;
import dev.ringo.http.exchange.Charge;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.StreamedBody;
import dev.ringo.http.exchange.StreamedReply;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.client.PutSequence;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/** The puts of batches: stores items while the body arrives, and answers in their order. */
record Batches(GatewayContext context, Uploads uploads) {

  /** Memory that a batch is charged for, in bytes: the puts under way and the next item. */
  static final long CHARGE = 6L * 1024 * 1024;

  private static final int MAX_VALUE = 1024 * 1024;

  /**
   * Puts the items of a body. One without an idempotency key gets the request's and its number.
   *
   * @param isSummed whether the reply is one line for the whole batch
   */
  CompletionStage<HttpResponse> put(
      HttpRequest request,
      DomainName domain,
      PutOptions options,
      Optional<String> idempotencyKey,
      boolean isSummed) {
    String type = request.entity().getContentType().mediaType().toString();
    int maxValue = (int) Math.min(MAX_VALUE, context.client().limits().max());
    BatchBody items;
    if (type.equals("application/json") || type.equals("application/x-ndjson")) {
      items = new LineItems(maxValue, context.bodies().drain());
    } else if (type.equals("application/octet-stream") || type.equals("none/none")) {
      items = new PrefixedItems(maxValue, context.bodies().drain());
    } else {
      return refused(
          request,
          ErrorCode.UNSUPPORTED_TYPE.reply(
              "A batch must have Content-Type application/json (JSON lines) or"
            + " application/octet-stream, not "
                  + type
                  + "."));
    }
    return put(
        request,
        items,
        isSummed,
        false,
        (item, number) -> {
          PutOptions once =
              item.idempotencyKey()
                  .or(() -> idempotencyKey.map(key -> key + "/" + number))
                  .map(options::withIdempotencyKey)
                  .orElse(options);
          return context.client().put(domain, item.key(), item.value(), once);
        });
  }

  /** Restores entries that were read from a domain, with their ids and in their order. */
  CompletionStage<HttpResponse> restore(
      HttpRequest request, DomainName domain, PutOptions options) {
    // Long values are restored one by one, each with a request of its own.
    int maxValue = Math.min(MAX_VALUE, context.client().limits().inline());
    // A restored domain always has the beginning of its backup, so that a restore can go on.
    PutOptions inOrder = options.withSequence(new PutSequence());
    return put(
        request,
        new FrameItems(maxValue, context.bodies().drain()),
        true,
        true,
        (item, number) -> {
          PutOptions same = item.restored().map(inOrder::withId).orElse(inOrder);
          return context.client().put(domain, item.key(), item.value(), same);
        });
  }

  private CompletionStage<HttpResponse> put(
      HttpRequest request,
      BatchBody items,
      boolean isSummed,
      boolean endsAtFailure,
      BatchStream.Put put) {
    Charge charge = Charge.to(context.budgets().uploads());
    if (!charge.hold(CHARGE)) {
      return refused(request, Refusal.TOO_MANY_PUTS.reply());
    }
    StreamedBody whole = new StreamedBody(request);
    int inline = context.client().limits().inline();
    BatchStream stream = new BatchStream(whole, items, inline, endsAtFailure, put);
    return begun(request, whole.parts())
        .handle(
            (parts, failure) ->
                failure != null
                    ? CompletableFuture.completedFuture(notBegun(failure, charge))
                    : isSummed
                        ? summary(stream, parts, charge)
                        : CompletableFuture.completedFuture(reply(stream, parts, charge)))
        .thenCompose(reply -> reply);
  }

  /** Puts all items, and returns one reply for the whole batch. */
  private CompletionStage<HttpResponse> summary(
      BatchStream stream, Source<ByteString, ?> parts, Charge charge) {
    return stream
        .answering(parts.idleTimeout(idleTimeout()))
        .runWith(Sink.ignore(), context.materializer())
        .thenApply(done -> stream.summary())
        .whenComplete((reply, bug) -> charge.close());
  }

  /** Returns a reply that holds its own charge while it is sent. The first charge ends then. */
  private HttpResponse reply(BatchStream stream, Source<ByteString, ?> parts, Charge first) {
    // If the connection is gone, the reply never starts, and nothing else ends the first charge.
    context
        .materializer()
        .system()
        .scheduler()
        .scheduleOnce(
            context.bodies().timeout(), first::close, context.materializer().executionContext());
    return StreamedReply.chunked(
        Replies.JSON_LINES,
        context
            .budgets()
            .uploads()
            .during(stream.answering(parts.idleTimeout(idleTimeout())), CHARGE)
            .mapMaterializedValue(
                running -> {
                  first.close();
                  return running;
                }));
  }

  /** Returns how long the next part may take: it may have to wait for earlier puts. */
  private Duration idleTimeout() {
    return context.bodies().timeout().plus(context.timeouts().longest());
  }

  private static HttpResponse notBegun(Throwable failure, Charge charge) {
    charge.close();
    return (failure instanceof TimeoutException ? Refusal.TOO_SLOW : Refusal.CUT_OFF).reply();
  }

  /** Returns the body's parts. If the client expects a "100 Continue", asks for the first part. */
  private CompletionStage<Source<ByteString, NotUsed>> begun(
      HttpRequest request, Source<ByteString, ?> parts) {
    return request.getHeader("Expect").isEmpty()
        ? CompletableFuture.completedFuture(
            parts.mapMaterializedValue(begun -> NotUsed.getInstance()))
        : StreamedReply.begun(
            parts.initialTimeout(context.bodies().timeout()), context.materializer());
  }

  private CompletionStage<HttpResponse> refused(HttpRequest request, HttpResponse reply) {
    return uploads.drain(request).thenApply(done -> reply);
  }
}
