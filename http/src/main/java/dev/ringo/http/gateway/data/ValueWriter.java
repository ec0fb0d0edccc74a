package dev.ringo.http.gateway.data;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import akka.util.ByteStringBuilder;
import dev.ringo.client.RingoClient;
import dev.ringo.client.Value;
import dev.ringo.http.exchange.ByteBudget;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.IncomingBody;
import dev.ringo.http.exchange.StreamedReply;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A writer of values, as they are or in base64: short ones together, long ones in pieces.
 *
 * @param piece the size of a piece in bytes
 */
record ValueWriter(
    Function<Value, Source<ByteString, NotUsed>> stream, boolean inBase64, int piece) {

  private static final int BASE64_GROUP = 3;

  /** A value, and the bytes before and after it in a reply. */
  record Item(ByteString before, Value value, ByteString after) {}

  /** Returns a writer that charges a long value to the budget while it reads the value. */
  static ValueWriter charged(GatewayContext context, boolean inBase64, int piece) {
    RingoClient client = context.client();
    ByteBudget replies = context.budgets().replies();
    return new ValueWriter(
        value -> replies.during(client.stream(value, 0, value.length()), IncomingBody.IN_FILE),
        inBase64,
        piece);
  }

  /** Joins items whose values are all in memory, and appends the end. */
  ByteString joined(List<Item> items, ByteString end) {
    ByteStringBuilder together = new ByteStringBuilder();
    items.forEach(item -> appendAll(together, item));
    return together.append(end).result();
  }

  private void appendAll(ByteStringBuilder together, Item item) {
    append(together, item.before());
    append(together, whole(ByteString.fromArrayUnsafe(item.value().bytes())));
    append(together, item.after());
  }

  /** Writes items, and the end after them. */
  Source<ByteString, NotUsed> write(List<Item> items, ByteString end) {
    List<Source<ByteString, NotUsed>> parts = new ArrayList<>();
    ByteStringBuilder together = new ByteStringBuilder();
    for (Item item : items) {
      if (item.value().isHere()) {
        appendAll(together, item);
      } else {
        append(together, item.before());
        parts.add(StreamedReply.pieces(together.result(), piece));
        parts.add(inBase64 ? encoded(stream.apply(item.value())) : stream.apply(item.value()));
        together.clear();
        append(together, item.after());
      }
    }
    parts.add(StreamedReply.pieces(together.append(end).result(), piece));
    return parts.size() == 1 ? parts.get(0) : Source.from(parts).flatMapConcat(pieces -> pieces);
  }

  /** Appends bytes. Copies short ones, as a piece of many small arrays would be slow. */
  private static void append(ByteStringBuilder together, ByteString bytes) {
    if (bytes.size() < StreamedReply.PIECE) {
      together.putBytes(bytes.toArrayUnsafe());
    } else {
      together.append(bytes);
    }
  }

  /** Encodes bytes in base64 if wanted. Their number is a multiple of three, except at the end. */
  private ByteString whole(ByteString bytes) {
    return inBase64
        ? ByteString.fromArrayUnsafe(Base64.getEncoder().encode(bytes.toArrayUnsafe()))
        : bytes;
  }

  private Source<ByteString, NotUsed> encoded(Source<ByteString, NotUsed> value) {
    return value.statefulMap(
        ByteString::emptyByteString,
        (rest, bytes) -> {
          ByteString all = rest.concat(bytes);
          int length = all.size() - all.size() % BASE64_GROUP;
          return Pair.create(all.drop(length), whole(all.take(length)));
        },
        rest -> Optional.of(whole(rest)));
  }
}
