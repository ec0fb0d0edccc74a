package dev.ringo.http.gateway.data;

import akka.NotUsed;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.client.Table;
import dev.ringo.format.Metadata;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.Charge;
import dev.ringo.http.exchange.EntityTag;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.Route;
import dev.ringo.http.exchange.StreamedBody;
import dev.ringo.http.exchange.StreamedReply;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.image.FormatVersion;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.PutSequence;
import dev.ringo.model.TimeToLive;
import dev.ringo.model.WriteResult;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.Versioning;
import dev.ringo.retention.Decision;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Handles batch puts: stores items as the body arrives, and replies in item order. */
record Batches(GatewayContext context, Uploads uploads) {

  private static final int MAX_VALUE = 1024 * 1024;
  private static final List<String> LINE_TYPES =
      List.of("application/json", "application/x-ndjson", Call.ORDERED_LINES);

  /** A read of this key, as of any other, tells whether its domain or table exists. */
  private static final byte[] ANY_KEY = {0};

  /** Looks for the destination of a batch without items, and returns an error if it is missing. */
  private interface Lookup {
    CompletionStage<Optional<HttpResponse>> refusal();
  }

  /**
   * Puts the items of a body. An item without an idempotency key gets the request's key plus its
   * index.
   *
   * @param summaryOnly whether the reply is one line for the whole batch
   */
  CompletionStage<HttpResponse> put(
      Call call,
      DomainName domain,
      PutOptions options,
      Optional<String> idempotencyKey,
      boolean summaryOnly) {
    boolean isOrdered = call.mediaType().equals(Call.ORDERED_LINES);
    boolean isSequence = isOrdered && allowsSequence(domain, options);
    PutOptions common = isSequence ? options.withSequence(new PutSequence()) : options;
    BatchStream.Put put =
        (item, number) -> {
          PutOptions itemOptions =
              item.idempotencyKey()
                  .or(() -> idempotencyKey.map(key -> key + "/" + number))
                  .map(common::withIdempotencyKey)
                  .orElse(common);
          return put(domain, item, itemOptions);
        };
    long maxValue = context.client().limits().max();
    return put(
        call,
        maxValue,
        summaryOnly,
        isOrdered,
        isOrdered && !isSequence ? new KeyOrder(put) : put,
        lookup(domain));
  }

  /**
   * Whether several values of a key may be in flight. An owner of 0.3.0 lets them overtake one that
   * it asks for again, and a put that must not replace an object waits for its own check.
   */
  private boolean allowsSequence(DomainName domain, PutOptions options) {
    Catalog catalog = context.catalog();
    RetentionPolicy policy = catalog.policy(catalog.current(domain));
    return context.view().formatVersion() >= FormatVersion.RELEASE_0_4
        && (new Bucket(domain, policy).versioning() != Versioning.OFF
            || (!options.isAppendOnly()
                && policy.checkRemoval(Optional.empty(), catalog.timeReached()) == Decision.DONE));
  }

  /** Sets the keys of a table to the items of a body, in their order, or only the absent keys. */
  CompletionStage<HttpResponse> set(Call call, Table<byte[], byte[]> table, boolean summaryOnly) {
    boolean requiresAbsence = EntityTag.requiresAbsence(call);
    BatchStream.Put set =
        (item, number) ->
            item.metadata().equals(Metadata.NONE)
                ? set(table, item, requiresAbsence).thenApply(ItemResult::ofTable)
                : CompletableFuture.completedFuture(
                    ItemResult.error(ErrorCode.BAD_ITEM, "A table keeps no metadata or times."));
    return put(
        call,
        context.client().limits().inline(),
        summaryOnly,
        true,
        new KeyOrder(set),
        lookup(table));
  }

  private Lookup lookup(DomainName domain) {
    return () ->
        context
            .client()
            .getFirst(domain, ANY_KEY, GetOptions.within(context.timeouts().get()))
            .thenApply(result -> absenceIn(result).map(Failures::coded));
  }

  private static Lookup lookup(Table<byte[], byte[]> table) {
    return () -> table.fetch(ANY_KEY).thenApply(result -> absenceIn(result).map(Failures::ofTable));
  }

  /** Returns the failure of a read if it shows that no item could have been stored there. */
  private static Optional<Failure> absenceIn(Object result) {
    return result instanceof FailedResult failed
            && Set.of(Reason.NO_SUCH_DOMAIN, Reason.OTHER_KIND).contains(failed.failure().reason())
        ? Optional.of(failed.failure())
        : Optional.empty();
  }

  /** Sets a key. An item's own time to live and condition override those of the batch. */
  private static CompletionStage<WriteResult> set(
      Table<byte[], byte[]> table, BatchItem.Valid item, boolean requiresAbsence) {
    Table<byte[], byte[]> view =
        item.ttl() == TimeToLive.Rule.DEFAULT ? table : table.withTimeToLive(item.ttl());
    return requiresAbsence || item.ifVersion().isPresent()
        ? view.compareAndSet(item.key(), item.ifVersion().orElse(0L), item.value())
        : view.put(item.key(), item.value());
  }

  private CompletionStage<HttpResponse> put(
      Call call,
      long limit,
      boolean summaryOnly,
      boolean stopOnFailure,
      BatchStream.Put put,
      Lookup lookup) {
    String type = call.mediaType();
    int maxValue = (int) Math.min(MAX_VALUE, limit);
    BatchBody items;
    if (LINE_TYPES.contains(type)) {
      items = new LineItems(maxValue, context.bodies().drain(), call.route() == Route.TABLE);
    } else if (type.equals("application/octet-stream") || type.isEmpty()) {
      items = new PrefixedItems(maxValue, context.bodies().drain());
    } else {
      return refuse(
          call.request(),
          ErrorCode.UNSUPPORTED_TYPE.reply(
              "A batch must have Content-Type application/octet-stream, or one for JSON lines (%s), not %s."
                  .formatted(String.join(", ", LINE_TYPES), type)));
    }
    return put(call.request(), items, summaryOnly, stopOnFailure, put, lookup);
  }

  /** Restores entries that were read from a domain, with their ids and in their order. */
  CompletionStage<HttpResponse> restore(
      HttpRequest request, DomainName domain, PutOptions options) {
    // Blobs are restored one by one, each with a request of its own.
    int maxValue = Math.min(MAX_VALUE, context.client().limits().inline());
    // A restored domain is always a prefix of its backup, so that a restore can be resumed.
    PutOptions inOrder = options.withSequence(new PutSequence());
    return put(
        request,
        new FrameItems(maxValue, context.bodies().drain()),
        true,
        true,
        (item, number) -> {
          PutOptions itemOptions = item.restoredId().map(inOrder::withId).orElse(inOrder);
          return put(domain, item, itemOptions);
        },
        lookup(domain));
  }

  private CompletionStage<HttpResponse> put(
      HttpRequest request,
      BatchBody items,
      boolean summaryOnly,
      boolean stopOnFailure,
      BatchStream.Put put,
      Lookup lookup) {
    if (!context.budgets().uploads().makeRoom(MAX_VALUE)) {
      return refuse(request, Refusal.TOO_MANY_PUTS.reply());
    }
    Charge charge = Charge.to(context.budgets().uploads());
    StreamedBody body = new StreamedBody(request, context.bodies().timeout(), charge);
    int inline = context.client().limits().inline();
    BatchStream stream = new BatchStream(body, charge, items, inline, stopOnFailure, put);
    return start(request, body.parts())
        .handle(
            (parts, failure) ->
                failure != null
                    ? CompletableFuture.completedFuture(body.failure().reply())
                    : summaryOnly
                        ? summary(stream, stream.process(parts), lookup)
                        : lines(stream, parts, lookup))
        .thenCompose(reply -> reply);
  }

  /** Puts an item. A new one breaks its sequence also if it fails before it has joined that. */
  private CompletionStage<ItemResult> put(
      DomainName domain, BatchItem.Valid item, PutOptions options) {
    return context
        .client()
        .put(domain, item.key(), item.value(), options.withMetadata(item.metadata()))
        .thenApply(
            result -> {
              if (!(result instanceof PutResult.Stored) && options.id().isEmpty()) {
                options.sequence().ifPresent(PutSequence::markBroken);
              }
              return ItemResult.of(result);
            });
  }

  /** Returns a reply with a line for each item, as soon as its status is known. */
  private CompletionStage<HttpResponse> lines(
      BatchStream stream, Source<ByteString, ?> parts, Lookup lookup) {
    return StreamedReply.start(stream.process(parts), context.materializer())
        .thenCompose(
            lines ->
                stream.isEmpty()
                    ? summary(stream, lines, lookup)
                    : CompletableFuture.completedFuture(
                        stream.withStatus(StreamedReply.chunked(Replies.JSON_LINES, lines))));
  }

  /** Awaits the lines of all items, and returns one reply for the whole batch. */
  private CompletionStage<HttpResponse> summary(
      BatchStream stream, Source<ByteString, ?> lines, Lookup lookup) {
    return lines
        .runWith(Sink.ignore(), context.materializer())
        .thenCompose(
            done ->
                stream.isEmpty()
                    ? lookup.refusal()
                    : CompletableFuture.completedFuture(Optional.empty()))
        .thenApply(refusal -> refusal.orElseGet(stream::summary));
  }

  /** Returns the body's parts. If the client expects a "100 Continue", asks for the first part. */
  private CompletionStage<Source<ByteString, NotUsed>> start(
      HttpRequest request, Source<ByteString, ?> parts) {
    return request.getHeader("Expect").isEmpty()
        ? CompletableFuture.completedFuture(
            parts.mapMaterializedValue(start -> NotUsed.getInstance()))
        : StreamedReply.start(parts, context.materializer());
  }

  private CompletionStage<HttpResponse> refuse(HttpRequest request, HttpResponse reply) {
    return uploads.drain(request).thenApply(done -> reply);
  }
}
