package dev.ringo.http.exchange;

import akka.http.javadsl.model.AttributeKey;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpEntity.ChunkStreamPart;
import akka.http.javadsl.model.HttpRequest;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;

/**
 * A request's body in parts. It is complete only with its declared length or its last chunk, as the
 * stream ends without an error if the connection breaks. Can be read once.
 */
public final class StreamedBody {

  /** A callback that receives the size of each part of a body. It may throw to abort the body. */
  public static final AttributeKey<LongConsumer> METER =
      AttributeKey.create("meter", LongConsumer.class);

  private final HttpEntity entity;
  private final LongConsumer meter;
  private final OptionalLong declared;
  private long received;
  private boolean sawLastChunk;

  public StreamedBody(HttpRequest request) {
    this.entity = request.entity().withoutSizeLimit();
    this.declared = request.entity().getContentLengthOption();
    this.meter = request.getAttribute(METER).orElse(size -> {});
  }

  public Source<ByteString, ?> parts() {
    if (entity instanceof HttpEntity.Chunked chunked) {
      return chunked.getChunks().map(this::bytesOf);
    }
    return entity
        .getDataBytes()
        .map(
            part -> {
              meter.accept(part.size());
              received += part.size();
              return part;
            });
  }

  private ByteString bytesOf(ChunkStreamPart part) {
    meter.accept(part.data().size());
    sawLastChunk = part.isLastChunk();
    return part.data();
  }

  /** Returns the reason if the body is incomplete. Call it when the stream has ended. */
  public Optional<Refusal> readError(Throwable failure) {
    if (declared.isPresent() ? received == declared.getAsLong() : sawLastChunk) {
      return Optional.empty();
    }
    return Optional.of(failure instanceof TimeoutException ? Refusal.TOO_SLOW : Refusal.TRUNCATED);
  }
}
