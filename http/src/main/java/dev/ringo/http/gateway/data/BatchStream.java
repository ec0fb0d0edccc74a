package dev.ringo.http.gateway.data;

import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.client.PutResult;
import dev.ringo.client.PutResult.NotStored;
import dev.ringo.client.PutResult.Stored;
import dev.ringo.client.PutResult.Unknown;
import dev.ringo.http.gateway.data.BatchItem.Malformed;
import dev.ringo.http.gateway.data.BatchItem.Wanted;
import dev.ringo.http.exchange.ByteBudget;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Failures;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.StreamedBody;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The reply to a batch: a line for each item, and a last line with the counts. */
final class BatchStream {

  private static final long BYTES_UNDER_WAY = 1024 * 1024;
  private static final int PUTS_UNDER_WAY = 256;

  private static final Logger LOG = LoggerFactory.getLogger(BatchStream.class);

  interface Put {
    CompletionStage<PutResult> put(Wanted item, long number);
  }

  /** The line of the reply for one item, and the error if the item is not stored. */
  private record Answer(List<Object> line, Optional<Refusal> refusal) {

    static Answer stored(Stored stored) {
      return new Answer(Replies.stored(stored), Optional.empty());
    }

    static Answer refused(Refusal why) {
      return new Answer(List.of("error", why.code().code(), why.message()), Optional.of(why));
    }
  }

  private final ByteBudget underWay = new ByteBudget(BYTES_UNDER_WAY);
  private final Put put;
  private final BatchBody items;
  private final StreamedBody whole;

  /** Longest value that is sent in a message, in bytes. Longer ones take a slower way. */
  private final int inline;

  /** Whether the items after a failed one are refused, which preserves the order of entries. */
  private final boolean endsAtFailure;

  private volatile Optional<Refusal> failure = Optional.empty();

  private long lines;

  private long stored;
  private boolean isBroken;
  private Optional<Refusal> worst = Optional.empty();

  BatchStream(StreamedBody whole, BatchBody items, int inline, boolean endsAtFailure, Put put) {
    this.whole = whole;
    this.inline = inline;
    this.endsAtFailure = endsAtFailure;
    this.items = items;
    this.put = put;
  }

  Source<ByteString, ?> answering(Source<ByteString, ?> parts) {
    return parts
        .takeWhile(part -> items.wantsMore())
        .map(items::add)
        .recover(TimeoutException.class, () -> items.breakOff(Refusal.TOO_SLOW))
        .recover(Throwable.class, () -> items.breakOff(Refusal.CUT_OFF))
        .concatLazy(Source.lazySource(() -> Source.single(atEnd())))
        .<BatchItem>mapConcat(some -> some)
        .zipWithIndex()
        .mapAsync(1, item -> underWay.takeInTurn(bytesOf(item.first())).thenApply(done -> item))
        .mapAsync(PUTS_UNDER_WAY, item -> answer(item.first(), item.second()))
        .map(this::line)
        .concatLazy(Source.lazySource(() -> Source.single(Replies.line(end()))));
  }

  /** Returns a reply with only the counts, or with the worst error or the one that ended it. */
  HttpResponse summary() {
    return worst
        .map(why -> why.replyToBatch(end()))
        .orElseGet(() -> Replies.lines(Stream.of(end())));
  }

  private List<BatchItem> atEnd() {
    return whole.broken(null).map(items::breakOff).orElseGet(items::end);
  }

  /** Returns an item's share of the bytes under way. A long value takes all: none overtakes it. */
  private long bytesOf(BatchItem item) {
    if (!(item instanceof Wanted wanted)) {
      return 0;
    }
    return wanted.value().length > inline ? BYTES_UNDER_WAY : wanted.bytes();
  }

  private CompletionStage<Answer> answer(BatchItem item, long number) {
    if (item instanceof Malformed malformed) {
      isBroken = true;
      return CompletableFuture.completedFuture(Answer.refused(malformed.why()));
    }
    if (endsAtFailure && failure.isPresent()) {
      underWay.giveBack(bytesOf(item));
      return CompletableFuture.completedFuture(Answer.refused(failure.get()));
    }
    return put.put((Wanted) item, number)
        .handle(
            (result, bug) -> {
              Answer answer = bug == null ? answer(result) : bug(bug);
              if (answer.refusal().isPresent()) {
                failure = answer.refusal();
              }
              underWay.giveBack(bytesOf(item));
              return answer;
            });
  }

  private static Answer answer(PutResult result) {
    if (result instanceof Stored stored) {
      return Answer.stored(stored);
    } else if (result instanceof NotStored not) {
      return error(Failures.code(not.failure()), not.failure().message());
    }
    return error(ErrorCode.TIMEOUT, ((Unknown) result).message());
  }

  private static Answer bug(Throwable bug) {
    LOG.error("Failed to put a batch item", bug);
    return error(ErrorCode.INTERNAL, "Internal error; see the node's log.");
  }

  private static Answer error(ErrorCode code, String message) {
    return Answer.refused(new Refusal(code, message));
  }

  private ByteString line(Answer answer) {
    lines++;
    stored += answer.refusal().isEmpty() ? 1 : 0;
    worst =
        answer
            .refusal()
            .filter(why -> worst.isEmpty() || (!endsAtFailure && why.isWorseThan(worst.get())))
            .or(() -> worst);
    return Replies.line(answer.line());
  }

  private Map<String, Object> end() {
    return Replies.object("end", !isBroken, "items", lines, "stored", stored);
  }
}
