package dev.ringo.model;

import dev.ringo.replication.Epoch;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A position in a domain, before an existing or a future entry. As text it is {@code chunk:index}
 * or {@code chunk:index:tag}.
 *
 * <p>After a loss of entries, new ones can take their positions. So the cursors that a scan returns
 * have a tag, like the leader epoch of a Kafka offset (KIP-320), and a scan from a cursor whose tag
 * does not match the log fails with {@link Failure.Reason#INVALID}. The order ignores tags.
 *
 * @param tag a hash of the epoch that wrote the previous entry, or of the one that wrote the seal
 *     if the position follows it, as the start of the next chunk does. 0 for an unchecked position
 */
public record ScanCursor(long chunk, long index, int tag) implements Comparable<ScanCursor> {

  /** The position before the oldest entry of a domain that has not expired. */
  public static final ScanCursor START = new ScanCursor(0, 1);

  private static final Pattern TEXT = Pattern.compile("(\\d{1,9}):(\\d{1,15})(?::([0-9a-f]{8}))?");

  /** Creates a position without a tag. */
  public ScanCursor(long chunk, long index) {
    this(chunk, index, 0);
  }

  /** Returns a position that follows an entry of an epoch; without a tag for {@link Epoch#NONE}. */
  public static ScanCursor of(long chunk, long index, Epoch previous) {
    // The number alone would not do: after a rollback, it is used again.
    return new ScanCursor(chunk, index, Long.hashCode(previous.number() + previous.claimant()));
  }

  public boolean hasTag() {
    return tag != 0;
  }

  /** Parses a position written by {@link #toString}; empty if the text is not valid. */
  public static Optional<ScanCursor> parse(String text) {
    Matcher matcher = TEXT.matcher(text);
    if (!matcher.matches() || Long.parseLong(matcher.group(2)) == 0) {
      return Optional.empty();
    }
    int tag = matcher.group(3) == null ? 0 : HexFormat.fromHexDigits(matcher.group(3));
    return Optional.of(
        new ScanCursor(Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2)), tag));
  }

  @Override
  public int compareTo(ScanCursor other) {
    return chunk == other.chunk
        ? Long.compare(index, other.index)
        : Long.compare(chunk, other.chunk);
  }

  @Override
  public String toString() {
    return chunk + ":" + index + (hasTag() ? ":" + HexFormat.of().toHexDigits(tag) : "");
  }
}
