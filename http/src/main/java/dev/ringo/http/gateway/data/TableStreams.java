package dev.ringo.http.gateway.data;

import akka.NotUsed;
import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpResponse;
import akka.japi.pf.PFBuilder;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.client.Table;
import dev.ringo.http.exchange.Budgets;
import dev.ringo.http.exchange.Charge;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.StreamedReply;
import dev.ringo.model.FetchResult;
import dev.ringo.model.FetchResult.NotFetched;
import dev.ringo.model.FetchResult.Present;
import dev.ringo.model.TableChange;
import dev.ringo.model.TableCursor;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Replies to table watches, sent with backpressure. */
final class TableStreams {

  private static final ContentType EVENTS = ContentTypes.parse("text/event-stream");

  private final GatewayContext context;
  private final Budgets budgets;
  private final long charge;
  private final LineLists lists;

  TableStreams(GatewayContext context) {
    this.context = context;
    this.budgets = context.budgets();
    this.charge = DomainRead.chargeOf(context.client().limits());
    this.lists = LineLists.ofTables(context);
  }

  /** Watches a table. Even without changes there is a first event, with which the reply begins. */
  CompletionStage<HttpResponse> watch(Table<byte[], byte[]> table, Optional<TableCursor> from) {
    if (!hasCapacity()) {
      return CompletableFuture.completedFuture(Refusal.TOO_MANY_WATCHES.reply());
    }
    Source<TableChange<byte[], byte[]>, NotUsed> changes =
        from.map(table::watch).orElseGet(table::watch);
    return lists.start(changes.map(TableEvents::of), this::reply);
  }

  /** Watches a key. Reads the key first, to answer with an error if it cannot be read. */
  CompletionStage<HttpResponse> watch(
      Table<byte[], byte[]> table, byte[] key, Optional<Long> from) {
    return hasCapacity()
        ? table.fetch(key).thenApply(now -> watch(table, key, from, now))
        : CompletableFuture.completedFuture(Refusal.TOO_MANY_WATCHES.reply());
  }

  private HttpResponse watch(
      Table<byte[], byte[]> table, byte[] key, Optional<Long> from, FetchResult<byte[]> fetched) {
    if (fetched instanceof NotFetched<byte[]> failed) {
      return Failures.ofTable(failed.failure());
    }
    long now = fetched instanceof Present<byte[]> present ? present.version() : 0;
    Source<ByteString, NotUsed> changes = table.watch(key, from.orElse(now)).map(TableEvents::of);
    return reply(
        from.isPresent()
            ? changes
            : Source.single(TableEvents.caughtUp(Long.toString(now))).concat(changes));
  }

  private boolean hasCapacity() {
    return budgets.watches().makeRoom(Charge.IDLE_WATCH_BYTES);
  }

  private HttpResponse reply(Source<ByteString, NotUsed> events) {
    Source<ByteString, NotUsed> pieces =
        events
            .via(new ChargedChanges(budgets.replies(), charge))
            .via(context.endOfStreams().flow())
            .concat(Source.single(TableEvents.failed(Failures.SHUTTING_DOWN)))
            .recover(
                new PFBuilder<Throwable, ByteString>()
                    .matchAny(failed -> TableEvents.failed(LineLists.reason(failed)))
                    .build())
            .batchWeighted(
                StreamedReply.PIECE,
                event -> (long) event.size(),
                event -> event,
                ByteString::concat)
            .keepAlive(context.heartbeatInterval(), () -> TableEvents.HEARTBEAT);
    return StreamedReply.chunked(
            EVENTS, budgets.watches().holdDuring(pieces, Charge.IDLE_WATCH_BYTES))
        .addHeader(Replies.NO_STORE);
  }
}
