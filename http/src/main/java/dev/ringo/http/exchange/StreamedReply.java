package dev.ringo.http.exchange;

import akka.Done;
import akka.NotUsed;
import akka.http.javadsl.model.AttributeKey;
import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.ResponseEntity;
import akka.japi.Pair;
import akka.stream.Materializer;
import akka.stream.StreamTcpException;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.model.Value;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A reply whose body is a stream, with a signal for the stream's end. */
public final class StreamedReply {

  /** The attribute of a response that holds its streamed reply. */
  public static final AttributeKey<StreamedReply> ATTRIBUTE =
      AttributeKey.create("stream", StreamedReply.class);

  /** Approximate size of a piece of a reply in bytes. */
  public static final int PIECE = 16 * 1024;

  /** The size of the pieces of a body that no further stages buffer, in bytes. */
  static final int BODY_PIECE = 128 * 1024;

  private static final Logger LOG = LoggerFactory.getLogger(StreamedReply.class);

  private final CompletableFuture<Done> ended = new CompletableFuture<>();

  private volatile Optional<DirectPieces> direct = Optional.empty();

  private StreamedReply() {}

  /**
   * Lets a large value be sent from direct buffers. The body must reach the connection unchanged.
   */
  public void sendThrough(DirectPieces ofConnection) {
    direct = Optional.of(ofConnection);
  }

  /** Completes when the last piece has been consumed or the client has disconnected. */
  public CompletionStage<Done> ended() {
    return ended;
  }

  public static HttpResponse chunked(ContentType type, Source<ByteString, ?> pieces) {
    return new StreamedReply().of(pieces, body -> HttpEntities.createChunked(type, body));
  }

  public static HttpResponse ofLength(ContentType type, long length, Source<ByteString, ?> pieces) {
    return new StreamedReply().of(pieces, body -> HttpEntities.create(type, length, body));
  }

  /** Returns a body, or a refusal if it exceeds {@link #PIECE} and the budget is exhausted. */
  public static HttpResponse inMemory(
      ContentType type, ByteString body, long held, ByteBudget budget) {
    if (body.size() > PIECE && !budget.makeRoom(held)) {
      return Refusal.TOO_MANY_REPLIES.reply();
    }
    // A stream of one piece would release its charge at once.
    return body.size() <= BODY_PIECE
        ? HttpResponse.create().withEntity(HttpEntities.create(type, body.compact()))
        : ofLength(type, body.size(), budget.holdDuring(pieces(body, BODY_PIECE), held));
  }

  /** Returns a range of a value, or a refusal if the budget is exhausted. */
  public static HttpResponse ofValue(
      ContentType type, Value value, ByteRange range, GatewayContext context) {
    if (value.isInline()) {
      ByteString part =
          ByteString.fromArrayUnsafe(value.bytes()).slice((int) range.from(), (int) range.to());
      return inMemory(
          type, part, value.metadata().size() + value.length(), context.budgets().replies());
    }
    StreamedReply reply = new StreamedReply();
    return context
        .failedDownloads()
        .probe(
            reply.of(
                BlobDownload.of(context, value, range, () -> reply.direct)
                    .mapError(Throwable.class, StreamedReply::cutOff),
                body -> HttpEntities.create(type, range.length(), body)),
            value,
            range,
            context);
  }

  /** Akka HTTP would log any other type of exception with its stack trace. */
  private static Throwable cutOff(Throwable failure) {
    LOG.warn("A download was cut off: {}", failure.toString());
    return new StreamTcpException("the download failed");
  }

  /** Splits bytes into pieces, so that few are still in buffers when the last piece is taken. */
  public static Source<ByteString, NotUsed> pieces(ByteString bytes) {
    return pieces(bytes, PIECE);
  }

  /** Splits bytes into pieces of a given size. */
  public static Source<ByteString, NotUsed> pieces(ByteString bytes, int size) {
    if (bytes.size() <= size) {
      return Source.single(bytes);
    }
    return Source.unfold(
        bytes,
        rest ->
            rest.isEmpty()
                ? Optional.empty()
                : Optional.of(Pair.create(rest.drop(size), rest.take(size))));
  }

  /** Starts a stream. Completes at its first element, or fails if the stream does. */
  public static CompletionStage<Source<ByteString, NotUsed>> start(
      Source<ByteString, ?> source, Materializer materializer) {
    return source
        .prefixAndTail(1)
        .map(start -> Source.from(start.first()).concat(start.second()))
        .runWith(Sink.head(), materializer);
  }

  private HttpResponse of(
      Source<ByteString, ?> pieces, Function<Source<ByteString, NotUsed>, ResponseEntity> entity) {
    Source<ByteString, NotUsed> body =
        pieces.watchTermination(
            (nothing, done) -> {
              done.whenComplete((end, failure) -> ended.complete(Done.getInstance()));
              return NotUsed.getInstance();
            });
    return HttpResponse.create().addAttribute(ATTRIBUTE, this).withEntity(entity.apply(body));
  }
}
