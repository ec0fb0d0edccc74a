package dev.ringo.http.gateway.data;

import akka.util.ByteString;
import dev.ringo.format.Frame;
import dev.ringo.format.Metadata;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.gateway.data.BatchItem.Valid;
import java.nio.ByteOrder;
import java.util.Optional;

/** Items that begin with the lengths of key and value, as little-endian 32-bit integers. */
final class PrefixedItems extends BatchBody {

  private static final int LENGTHS = 2 * Integer.BYTES;

  private final int maxValue;

  PrefixedItems(int maxValue, long drainLimit) {
    super(drainLimit);
    this.maxValue = maxValue;
  }

  @Override
  Optional<BatchItem> next() {
    if (remaining().size() < LENGTHS) {
      return Optional.empty();
    }
    var lengths = remaining().iterator();
    long keyLength = Integer.toUnsignedLong(lengths.getInt(ByteOrder.LITTLE_ENDIAN));
    long valueLength = Integer.toUnsignedLong(lengths.getInt(ByteOrder.LITTLE_ENDIAN));
    if (keyLength < 1 || keyLength > Frame.MAX_KEY_BYTES) {
      return Optional.of(invalidKey(keyLength));
    } else if (valueLength > maxValue) {
      return Optional.of(tooLarge(maxValue));
    } else if (remaining().size() < LENGTHS + keyLength + valueLength) {
      return Optional.empty();
    }
    ByteString body = remaining().drop(LENGTHS);
    byte[] key = body.take((int) keyLength).toArray();
    byte[] value = body.slice((int) keyLength, (int) (keyLength + valueLength)).toArray();
    consume(LENGTHS + key.length + value.length);
    return Optional.of(new Valid(key, value, Metadata.NONE, Optional.empty()));
  }

  @Override
  Optional<BatchItem> last() {
    return Optional.of(
        malformed(ErrorCode.BODY_CUT_OFF, "The body ended in the middle of an item."));
  }
}
