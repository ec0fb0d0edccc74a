package dev.ringo.http.gateway.data;

import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.http.exchange.ByteBudget;
import dev.ringo.http.exchange.Charge;
import dev.ringo.http.exchange.ChargedReply;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.StreamedBody;
import dev.ringo.http.gateway.data.BatchItem.Malformed;
import dev.ringo.http.gateway.data.BatchItem.Valid;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reply to a batch: a line for each item, and a last line with the counts. The lines are held
 * back until an item is stored, so that a batch that stores nothing gets an error status. Those of
 * a short request are held until its end, because Akka HTTP closes the connection after a reply
 * that began earlier.
 */
final class BatchStream {

  private static final long BYTES_IN_FLIGHT = 1024 * 1024;
  private static final int PUTS_IN_FLIGHT = 256;

  /** The number of failed items after which the reply begins with an error status. */
  private static final int MAX_HELD_LINES = 1000;

  /** The size of the lines, and the pause between two, after which a reply begins early. */
  private static final int MAX_HELD_BYTES = 512 * 1024;

  private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

  /** Number of copies of an item in memory: as parsed, as an entry, and in a message. */
  private static final long COPIES = 3;

  /** Approximate size of an item's objects in bytes. */
  private static final long ITEM_OVERHEAD = 128;

  private static final Logger LOG = LoggerFactory.getLogger(BatchStream.class);

  interface Put {
    CompletionStage<ItemResult> put(Valid item, long number);
  }

  private final ByteBudget inFlight = new ByteBudget(BYTES_IN_FLIGHT);
  private final Put put;
  private final BatchBody items;
  private final StreamedBody body;
  private final Charge charge;

  /** Maximum size of an inline value in bytes. Larger values take the slower blob path. */
  private final int inline;

  /** Whether the items after a failed one are skipped, which preserves the order of entries. */
  private final boolean stopOnFailure;

  private volatile boolean hasFailed;

  /** Whether the lines are held back until the end of the request. */
  private boolean awaitsEnd;

  private long lines;

  private long stored;
  private boolean isAborted;
  private Optional<Refusal> worst = Optional.empty();
  private ByteString held = ByteString.emptyByteString();

  /** The error that gives the reply its status. It is final once a line has been emitted. */
  private volatile Optional<Refusal> cause = Optional.empty();

  BatchStream(
      StreamedBody body,
      Charge charge,
      BatchBody items,
      int inline,
      boolean stopOnFailure,
      Put put) {
    this.body = body;
    this.charge = charge;
    this.inline = inline;
    this.stopOnFailure = stopOnFailure;
    this.items = items;
    this.put = put;
    this.awaitsEnd = body.hasDeclaredLength();
  }

  Source<ByteString, ?> process(Source<ByteString, ?> parts) {
    return parts
        .takeWhile(part -> items.wantsMore())
        .map(this::parse)
        .recover(Throwable.class, () -> items.abort(body.failure()))
        .concatLazy(Source.lazySource(() -> Source.single(atEnd())))
        .<BatchItem>mapConcat(some -> some)
        .zipWithIndex()
        .mapAsync(
            1,
            item ->
                inFlight.acquireAsync(bytesOf(item.first(), item.second())).thenApply(done -> item))
        .mapAsync(PUTS_IN_FLIGHT, item -> itemResult(item.first(), item.second()))
        .map(this::line)
        .keepAlive(MAX_PAUSE, ByteString::emptyByteString)
        .mapConcat(this::unlessHeld)
        .concatLazy(
            Source.lazySource(() -> Source.single(held.concat(Replies.line(end())).compact())))
        .via(new ChargedReply<>(charge, 0));
  }

  /**
   * Returns a line together with the held ones, or nothing while the status is open or the request
   * is about to end. An empty line means that the batch has paused.
   */
  private List<ByteString> unlessHeld(ByteString line) {
    held = held.concat(line);
    charge.overdraw(line.size());
    if (lines <= MAX_HELD_LINES) {
      cause = stored == 0 ? worst : Optional.empty();
    }
    awaitsEnd &= line.nonEmpty() && held.size() < MAX_HELD_BYTES;
    if (awaitsEnd || held.isEmpty() || (stored == 0 && lines < MAX_HELD_LINES)) {
      return List.of();
    }
    ByteString all = held.compact();
    held = ByteString.emptyByteString();
    charge.overdraw(-all.size());
    return List.of(all);
  }

  /** Whether the batch has ended without an item. The first line must have been emitted. */
  boolean isEmpty() {
    return lines == 0;
  }

  /** Gives the reply with the lines its status. The first line must have been emitted. */
  HttpResponse withStatus(HttpResponse reply) {
    return cause.map(reason -> reason.asStatusOf(reply)).orElse(reply);
  }

  /** Returns the items that a part completes, and charges for them and for an incomplete one. */
  private List<BatchItem> parse(ByteString part) {
    int before = items.remaining().size();
    List<BatchItem> parsed = items.add(part);
    long bytes = parsed.stream().mapToLong(BatchStream::chargeOf).sum();
    if (!charge.overdraw(bytes + items.remaining().size() - before)) {
      charge.add(-items.remaining().size());
      return Stream.concat(parsed.stream(), items.abort(Refusal.TOO_MANY_PUTS).stream()).toList();
    }
    return parsed;
  }

  private static long chargeOf(BatchItem item) {
    return item instanceof Valid valid ? COPIES * valid.bytes() + ITEM_OVERHEAD : 0;
  }

  private void release(BatchItem item, long number) {
    charge.add(-chargeOf(item));
    inFlight.release(bytesOf(item, number));
  }

  /**
   * Returns a reply with only the counts, plus the most severe error or the one that aborted the
   * batch.
   */
  HttpResponse summary() {
    return worst
        .map(reason -> reason.replyToBatch(end()))
        .orElseGet(() -> Replies.lines(Stream.of(end())));
  }

  private List<BatchItem> atEnd() {
    return body.readError().map(items::abort).orElseGet(items::end);
  }

  /**
   * Returns an item's share of the bytes in flight. A blob takes the whole budget, so that no item
   * can overtake it. So does the first item of an ordered batch, which may have to wait until this
   * node has resolved the name of the domain.
   */
  private long bytesOf(BatchItem item, long number) {
    if (!(item instanceof Valid valid)) {
      return 0;
    }
    boolean isAlone = valid.value().length > inline || (stopOnFailure && number == 0);
    return isAlone ? BYTES_IN_FLIGHT : valid.bytes();
  }

  private CompletionStage<ItemResult> itemResult(BatchItem item, long number) {
    if (item instanceof Malformed malformed) {
      isAborted = true;
      return CompletableFuture.completedFuture(ItemResult.refused(malformed.reason()));
    }
    if (stopOnFailure && hasFailed) {
      release(item, number);
      return CompletableFuture.completedFuture(ItemResult.SKIPPED);
    }
    return put.put((Valid) item, number)
        .handle(
            (result, bug) -> {
              ItemResult itemResult = bug == null ? result : bug(bug);
              if (itemResult.refusal().isPresent()) {
                hasFailed = true;
              }
              release(item, number);
              return itemResult;
            });
  }

  private static ItemResult bug(Throwable bug) {
    LOG.error("Failed to put a batch item", bug);
    return ItemResult.error(ErrorCode.INTERNAL, "Internal error; see the node's log.");
  }

  private ByteString line(ItemResult itemResult) {
    lines++;
    stored += itemResult.refusal().isEmpty() ? 1 : 0;
    worst =
        itemResult
            .refusal()
            .filter(
                reason -> worst.isEmpty() || (!stopOnFailure && reason.isWorseThan(worst.get())))
            .or(() -> worst);
    return Replies.line(itemResult.line());
  }

  private Map<String, Object> end() {
    return Replies.object("end", !isAborted, "items", lines, "stored", stored);
  }
}
