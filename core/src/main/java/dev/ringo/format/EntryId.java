package dev.ringo.format;

import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The id that a writer gives to its entry: seconds since 1970 in the upper half, a random lower
 * half.
 */
public record EntryId(long value) {

  private static final long LAST_SECOND = 0xffff_ffffL;

  /** Creates an id; a time before 1970 counts as the first second of that year. */
  public static EntryId at(long seconds) {
    long inRange = Math.max(1, Math.min(seconds, LAST_SECOND));
    return of((int) inRange, ThreadLocalRandom.current().nextInt());
  }

  static EntryId of(int seconds, int random) {
    return new EntryId((long) seconds << 32 | Integer.toUnsignedLong(random));
  }

  /** Returns the seconds since 1970 on the writer's clock. */
  public long seconds() {
    return value >>> 32;
  }

  int random() {
    return (int) value;
  }

  @Override
  public String toString() {
    return Long.toHexString(value).toUpperCase(Locale.ROOT);
  }
}
