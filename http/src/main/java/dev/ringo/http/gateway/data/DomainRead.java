package dev.ringo.http.gateway.data;

import akka.NotUsed;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.client.RingoClient;
import dev.ringo.client.Scan;
import dev.ringo.client.ScanCursor;
import dev.ringo.client.ScanResult;
import dev.ringo.client.ScanResult.Entry;
import dev.ringo.client.ScanResult.ScanFailed;
import dev.ringo.http.gateway.data.ValueWriter.Item;
import dev.ringo.http.exchange.ByteBudget;
import dev.ringo.http.exchange.Charge;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.StreamedReply;
import dev.ringo.client.Failure;
import dev.ringo.client.GetOptions;
import dev.ringo.client.ValueLimits;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * A read of a domain's entries at the pace of the client, with a note at the end. Holds one page of
 * entries at a time, or a part of a long value. A read that ends is charged for a page all the
 * time, and a read that follows the domain only while there are entries to send.
 *
 * <pre>
 *   page --more--> page --no more--> end
 *                       --no more, follow--> wait --> page, or where the reader is by now
 *   page --failure--> failure
 * </pre>
 */
final class DomainRead {

  /** Size of a page of short entries in bytes, as received and as written. */
  private static final long PAGE = 512 * 1024;

  /** Number of copies of a value in memory: as received, and in base64 in pieces. */
  private static final int COPIES = 5;

  /** Size of the pieces of a reply in bytes. The reply's charge covers it. */
  private static final int PIECE = 128 * 1024;

  /** Interval at which a read that follows a domain looks for new entries. */
  private static final Duration PAUSE = Duration.ofMillis(200);

  /** The part of a domain that a request reads, up to a limit or without an end. */
  record Wanted(
      DomainName domain,
      EntryForm form,
      Scan scan,
      long limit,
      boolean follow,
      GetOptions options) {}

  /** The number of entries sent, the cursor after them, and the time of the last sign of life. */
  private record Position(long given, ScanCursor next, long lastSentNanos) {}

  private final Wanted wanted;
  private final GatewayContext context;
  private final RingoClient client;
  private final Charge charge;

  DomainRead(Wanted wanted, GatewayContext context) {
    this.wanted = wanted;
    this.context = context;
    this.client = context.client();
    this.charge = Charge.ofWatch(context.budgets().replies(), chargeOf(client.limits()));
  }

  /** Returns the most bytes that a read holds. An entry larger than a page comes alone. */
  static long chargeOf(ValueLimits limits) {
    return PAGE + (long) COPIES * limits.inline();
  }

  CompletionStage<HttpResponse> answer() {
    return ask(wanted.scan(), wanted.limit())
        .thenApply(
            first ->
                first instanceof ScanFailed failed
                    ? Failures.coded(failed.failure())
                    : reply(first));
  }

  private CompletionStage<ScanResult> ask(Scan scan, long most) {
    int inOnePage = (int) Math.min(Integer.MAX_VALUE, most);
    return client.entries(wanted.domain(), scan, inOnePage, wanted.options());
  }

  private HttpResponse reply(ScanResult first) {
    ByteBudget budget = wanted.follow() ? context.budgets().watches() : context.budgets().replies();
    long bytes = wanted.follow() ? Charge.WAITING : chargeOf(client.limits());
    if (!budget.hasRoom(bytes)) {
      return (wanted.follow() ? Refusal.TOO_MANY_WATCHES : Refusal.TOO_MANY_REPLIES).reply();
    }
    Position begin = new Position(0, wanted.scan().from(), System.nanoTime());
    Source<ByteString, NotUsed> pieces =
        Page.from(() -> CompletableFuture.completedFuture(page(charged(first), begin)))
            .watchTermination(
                (nothing, done) -> {
                  done.whenComplete((end, failure) -> charge.close());
                  return nothing;
                });
    return StreamedReply.chunked(
        wanted.form() == EntryForm.FRAMES ? Replies.BYTES : Replies.JSON_LINES,
        budget.during(pieces, bytes));
  }

  /** Charges a page of a read that follows. Returns a failure if there is no room. */
  private ScanResult charged(ScanResult result) {
    boolean hasRoom = !(result instanceof ScanResult.Page page) || charge.add(bytesOf(page));
    return hasRoom ? result : new ScanFailed(Charge.NO_ROOM);
  }

  /** Returns the memory of a page and of the next one, which is fetched meanwhile. */
  private long bytesOf(ScanResult.Page page) {
    if (!wanted.follow()) {
      // The whole read is charged already.
      return 0;
    }
    return page.more().isPresent()
        ? chargeOf(client.limits())
        : page.entries().stream()
                .mapToLong(
                    entry ->
                        entry.key().length + (entry.value().isHere() ? entry.value().length() : 0))
                .sum()
            * COPIES;
  }

  private Page page(ScanResult result, Position before) {
    if (result instanceof ScanFailed failed) {
      return failed(failed.failure(), before);
    }
    ScanResult.Page page = (ScanResult.Page) result;
    List<Entry> entries = page.entries();
    long given = before.given() + entries.size();
    boolean isEnough = given >= wanted.limit();
    if (isEnough || (page.more().isEmpty() && !wanted.follow())) {
      ScanCursor next = isEnough ? entries.get(entries.size() - 1).next() : page.next();
      return Page.last(
          written(entries, Replies.object("end", true, "entries", given, "next", next.toString())));
    }
    boolean isQuiet = entries.isEmpty();
    CompletableFuture<ScanResult> coming = after(page, wanted.limit() - given);
    long lastSent = isQuiet ? before.lastSentNanos() : System.nanoTime();
    Position now = new Position(given, page.next(), lastSent);
    boolean saysWhere = !isQuiet && wanted.form() == EntryForm.FRAMES;
    long bytes = bytesOf(page);
    return new Page(
        written(entries, saysWhere ? placeOf(now) : Map.of()),
        Optional.of(
            () -> {
              // The client has taken this page.
              charge.add(-bytes);
              return next(coming, now);
            }));
  }

  /** Fetches the next page while this one is sent. Pauses first if there are no entries yet. */
  private CompletableFuture<ScanResult> after(ScanResult.Page page, long most) {
    CompletionStage<ScanResult> coming =
        page.more().isPresent()
            ? ask(page.more().get(), most)
            : CompletableFuture.supplyAsync(
                    () -> ask(page.later(), most),
                    CompletableFuture.delayedExecutor(PAUSE.toMillis(), TimeUnit.MILLISECONDS))
                .thenCompose(asked -> asked);
    return coming
        .thenApply(this::charged)
        .exceptionally(bug -> new ScanFailed(LineLists.reason(bug)))
        .toCompletableFuture();
  }

  /** Returns the next page, or a sign of life if the page is late. */
  private CompletionStage<Page> next(CompletableFuture<ScanResult> coming, Position now) {
    if (wanted.follow() && context.ending().isDone()) {
      return CompletableFuture.completedFuture(failed(Failures.STOPS, now));
    }
    long silent = System.nanoTime() - now.lastSentNanos();
    return coming
        .thenApply(Optional::of)
        .completeOnTimeout(
            Optional.empty(),
            context.signOfLife().minusNanos(silent).toNanos(),
            TimeUnit.NANOSECONDS)
        .thenApply(
            result ->
                result.map(there -> page(there, now)).orElseGet(() -> signOfLife(coming, now)));
  }

  private Page signOfLife(CompletableFuture<ScanResult> coming, Position at) {
    Position now = new Position(at.given(), at.next(), System.nanoTime());
    return new Page(written(List.of(), placeOf(now)), Optional.of(() -> next(coming, now)));
  }

  private static Map<String, Object> placeOf(Position position) {
    return Map.of("next", position.next().toString());
  }

  private Page failed(Failure failure, Position at) {
    Map<String, Object> end = Failures.end(failure);
    end.putAll(placeOf(at));
    return Page.last(written(List.of(), end));
  }

  /** Writes entries, and a note after them unless the note is empty. */
  private Source<ByteString, NotUsed> written(List<Entry> entries, Map<String, Object> note) {
    List<Item> items = entries.stream().map(wanted.form()::itemOf).toList();
    ByteString end = note.isEmpty() ? ByteString.emptyByteString() : wanted.form().noteOf(note);
    return ValueWriter.charged(context, wanted.form() == EntryForm.LINES, PIECE).write(items, end);
  }
}
