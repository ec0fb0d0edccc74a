package dev.ringo.http.gateway.data;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.Frame;
import dev.ringo.format.Metadata;
import dev.ringo.format.codec.FrameDecoder;
import dev.ringo.format.codec.FrameDecoder.Corrupt;
import dev.ringo.format.codec.FrameDecoder.Incomplete;
import dev.ringo.format.codec.FrameDecoder.Intact;
import dev.ringo.format.file.MetadataCodec;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.gateway.data.BatchItem.Valid;
import dev.ringo.model.TimeToLive;
import java.util.Optional;

/** Items in the on-disk format, with their entry ids, as a domain read returns them. */
final class FrameItems extends BatchBody {

  private final int maxValue;

  /** The number of bytes that the decoder needs to make progress on the next frame. */
  private int required;

  /** The metadata of the next entry. */
  private Metadata metadata = Metadata.NONE;

  FrameItems(int maxValue, long drainLimit) {
    super(drainLimit);
    this.maxValue = maxValue;
  }

  @Override
  Optional<BatchItem> next() {
    while (remaining().size() >= required) {
      FrameDecoder.Result result =
          FrameDecoder.decode(remaining().take(required).toArray(), 0, required);
      if (result instanceof Incomplete more) {
        long maxEntry = Frame.OVERHEAD + Frame.MAX_KEY_BYTES + (long) maxValue;
        if (more.required() > Math.max(maxEntry, Metadata.MAX_FRAME_BYTES)) {
          return Optional.of(tooLarge(maxValue));
        }
        required = (int) more.required();
      } else if (result instanceof Intact intact) {
        consume(required);
        required = 0;
        Optional<BatchItem> item = parse(intact.frame());
        if (item.isPresent()) {
          return item;
        }
      } else {
        return Optional.of(
            invalid(result instanceof Corrupt ? "is damaged" : "has an invalid header"));
      }
    }
    return Optional.empty();
  }

  /** Returns the item in a frame; empty if the frame has no user data. */
  private Optional<BatchItem> parse(Frame frame) {
    if (frame.has(Frame.VALUE_METADATA)) {
      return parseMetadata(frame);
    } else if (frame.has(Frame.SKIP)) {
      return Optional.empty();
    } else if (frame.has(Frame.EXTERNAL)) {
      return Optional.of(invalid("has its value in another file"));
    }
    Metadata own = metadata;
    metadata = Metadata.NONE;
    byte[] key = frame.key();
    byte[] value = frame.value();
    if (key.length < 1 || key.length > Frame.MAX_KEY_BYTES) {
      return Optional.of(invalidKey(key.length));
    }
    return Optional.of(
        value.length > maxValue
            ? tooLarge(maxValue)
            : new Valid(
                key,
                value,
                own,
                Optional.empty(),
                Optional.of(frame.id()),
                TimeToLive.Rule.DEFAULT,
                Optional.empty()));
  }

  private Optional<BatchItem> parseMetadata(Frame frame) {
    try {
      metadata = MetadataCodec.fromFrame(frame);
      return Optional.empty();
    } catch (DamagedEntryException e) {
      return Optional.of(invalid("has invalid metadata"));
    }
  }

  private static BatchItem invalid(String problem) {
    return malformed(ErrorCode.BAD_ITEM, "An entry " + problem + ".");
  }

  @Override
  Optional<BatchItem> last() {
    return Optional.of(
        malformed(ErrorCode.BODY_CUT_OFF, "The body ended in the middle of an entry."));
  }
}
