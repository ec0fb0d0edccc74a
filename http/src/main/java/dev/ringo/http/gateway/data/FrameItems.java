package dev.ringo.http.gateway.data;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.Frame;
import dev.ringo.http.gateway.data.BatchItem.Wanted;
import dev.ringo.http.exchange.ErrorCode;
import java.util.Optional;

/** Items in the format on disk, with the ids of their entries, as reads of domains return them. */
final class FrameItems extends BatchBody {

  private final int maxValue;

  FrameItems(int maxValue, long drainLimit) {
    super(drainLimit);
    this.maxValue = maxValue;
  }

  @Override
  Optional<BatchItem> next() {
    while (rest().size() >= Frame.OVERHEAD) {
      long length = Frame.lengthAt(rest().take(Frame.OVERHEAD).toArray(), 0);
      if (length < 0) {
        return Optional.of(wrong("has an invalid header"));
      } else if (length > Frame.OVERHEAD + Frame.MAX_KEY_BYTES + (long) maxValue) {
        return Optional.of(tooLarge(maxValue));
      } else if (rest().size() < length) {
        return Optional.empty();
      }
      byte[] bytes = rest().take((int) length).toArray();
      take(bytes.length);
      Optional<BatchItem> item = itemIn(bytes);
      if (item.isPresent()) {
        return item;
      }
    }
    return Optional.empty();
  }

  /** Returns the item in a frame; empty if the frame has no user data. */
  private Optional<BatchItem> itemIn(byte[] bytes) {
    try {
      Frame frame = Frame.at(bytes, 0);
      if (frame.has(Frame.SKIP)) {
        return Optional.empty();
      } else if (frame.has(Frame.EXTERNAL)) {
        return Optional.of(wrong("has its value in another file"));
      }
      byte[] key = frame.key();
      byte[] value = frame.value();
      if (key.length < 1 || key.length > Frame.MAX_KEY_BYTES) {
        return Optional.of(wrongKey(key.length));
      }
      return Optional.of(
          value.length > maxValue
              ? tooLarge(maxValue)
              : new Wanted(key, value, Optional.empty(), Optional.of(frame.id())));
    } catch (DamagedEntryException e) {
      return Optional.of(wrong("is damaged"));
    }
  }

  private static BatchItem wrong(String how) {
    return malformed(ErrorCode.BAD_ITEM, "An entry " + how + ".");
  }

  @Override
  Optional<BatchItem> last() {
    return Optional.of(
        malformed(ErrorCode.BODY_CUT_OFF, "The body ended in the middle of an entry."));
  }
}
