package dev.ringo.format;

/**
 * A span of time, in whole seconds since 1970, as in the ids of entries.
 *
 * @param until the first second after the span
 */
public record TimeSpan(long since, long until) {

  public static final TimeSpan ALWAYS = new TimeSpan(0, Long.MAX_VALUE);

  /** Whether some second is in both spans. */
  public boolean overlaps(TimeSpan other) {
    return Math.max(since, other.since) < Math.min(until, other.until);
  }

  public boolean contains(EntryId entry) {
    return entry.seconds() >= since && entry.seconds() < until;
  }
}
