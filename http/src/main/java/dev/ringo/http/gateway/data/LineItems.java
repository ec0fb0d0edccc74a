package dev.ringo.http.gateway.data;

import akka.util.ByteString;
import dev.ringo.format.Frame;
import dev.ringo.format.Metadata;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Parameters;
import dev.ringo.http.gateway.data.BatchItem.Valid;
import dev.ringo.model.PutOptions;
import dev.ringo.model.TimeToLive;
import dev.ringo.text.EventTime;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Items as lines of JSON. Empty lines are ignored. */
final class LineItems extends BatchBody {

  /** Bytes that a line may have besides its value. */
  private static final int LINE_OVERHEAD = 64 * 1024;

  private final int maxValue;
  private final Set<String> otherFields;
  private final int maxLine;

  /** Number of buffered bytes already scanned for a line end. */
  private int scanned;

  LineItems(int maxValue, long drainLimit, boolean isForTable) {
    super(drainLimit);
    this.otherFields =
        isForTable ? Set.of("time", "ttl", "deadline", "if_version") : Set.of("time");
    this.maxValue = maxValue;
    this.maxLine = maxValue / 3 * 4 + LINE_OVERHEAD;
  }

  @Override
  Optional<BatchItem> next() {
    while (true) {
      int end = lineEnd();
      int length = end < 0 ? remaining().size() : end;
      if (length > maxLine) {
        return Optional.of(tooLong());
      } else if (end < 0) {
        scanned = remaining().size();
        return Optional.empty();
      }
      ByteString line = remaining().take(end);
      consume(end + 1);
      scanned = 0;
      Optional<BatchItem> item = parse(line);
      if (item.isPresent()) {
        return item;
      }
    }
  }

  /** Returns the offset of the next line break, or -1. ByteString's search would box each byte. */
  private int lineEnd() {
    ByteBuffer bytes = remaining().drop(scanned).asByteBuffer().slice();
    for (int i = 0; i < bytes.limit(); i++) {
      if (bytes.get(i) == '\n') {
        return scanned + i;
      }
    }
    return -1;
  }

  @Override
  Optional<BatchItem> last() {
    return parse(remaining());
  }

  /** Parses a line; returns empty if it is blank. */
  private Optional<BatchItem> parse(ByteString line) {
    String text;
    try {
      text =
          StandardCharsets.UTF_8
              .newDecoder()
              .decode(ByteBuffer.wrap(line.toArray()))
              .toString()
              .strip();
    } catch (CharacterCodingException e) {
      return Optional.of(bad("A line must be valid UTF-8. Pass a binary key as path."));
    }
    return text.isEmpty() ? Optional.empty() : Optional.of(read(text));
  }

  private BatchItem read(String line) {
    JsonItem item;
    Metadata metadata;
    TimeToLive ttl;
    Optional<Long> ifVersion;
    try {
      Map<String, JsonItem.Field> fields =
          JsonItem.fields(
              line, name -> JsonItem.FIELDS.contains(name) || otherFields.contains(name));
      item = JsonItem.of(fields, "time");
      ttl = TimesToLive.parse(JsonItem.textOf(fields, "ttl"), JsonItem.textOf(fields, "deadline"));
      ifVersion = JsonItem.textOf(fields, "if_version").map(LineItems::version);
      metadata =
          item.metadata().withTime(item.time().map(EventTime::parse).or(item.metadata()::time));
    } catch (IllegalArgumentException e) {
      return bad("A line is malformed: " + e.getMessage() + ".");
    }
    if (item.key().length < 1 || item.key().length > Frame.MAX_KEY_BYTES) {
      return invalidKey(item.key().length);
    } else if (item.idempotencyKey().filter(k -> !PutOptions.isIdempotencyKey(k)).isPresent()) {
      return malformed(
          ErrorCode.BAD_IDEMPOTENCY_KEY,
          "idempotency_key must be 1 to " + PutOptions.MAX_IDEMPOTENCY_KEY_BYTES + " bytes.");
    }
    return item.value().length > maxValue
        ? tooLarge(maxValue)
        : new Valid(
            item.key(),
            item.value(),
            metadata,
            item.idempotencyKey(),
            Optional.empty(),
            ttl,
            ifVersion);
  }

  private static long version(String text) {
    return Parameters.version(text)
        .orElseThrow(() -> new IllegalArgumentException("if_version must be a version, or 0"));
  }

  private BatchItem tooLong() {
    return malformed(
        ErrorCode.VALUE_TOO_LARGE,
        "A line of a batch is limited to "
            + maxLine
            + " bytes, and its value to "
            + maxValue
            + ". Send heavily escaped text as a base64 value, and put larger values"
            + " individually.");
  }

  private static BatchItem bad(String message) {
    return malformed(ErrorCode.BAD_ITEM, message);
  }
}
