package dev.ringo.model;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A position in a domain, before an existing or a future entry. */
public record ScanCursor(long chunk, long index) implements Comparable<ScanCursor> {

  /** The position before the oldest entry of a domain that has not expired. */
  public static final ScanCursor START = new ScanCursor(0, 1);

  private static final Pattern TEXT = Pattern.compile("(\\d{1,9}):(\\d{1,15})");

  /** Parses a position written by {@link #toString}; empty if the text is not valid. */
  public static Optional<ScanCursor> parse(String text) {
    Matcher matcher = TEXT.matcher(text);
    if (!matcher.matches() || Long.parseLong(matcher.group(2)) == 0) {
      return Optional.empty();
    }
    return Optional.of(
        new ScanCursor(Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2))));
  }

  @Override
  public int compareTo(ScanCursor other) {
    return chunk == other.chunk
        ? Long.compare(index, other.index)
        : Long.compare(chunk, other.chunk);
  }

  @Override
  public String toString() {
    return chunk + ":" + index;
  }
}
