package dev.ringo.client;

import dev.ringo.format.TimeSpan;
import java.time.Duration;
import java.time.Instant;

/**
 * The options of a read.
 *
 * @param timeout longest time for the request, retries included
 * @param times selects values by the time when a node received them, on that node's clock
 */
public record GetOptions(Read read, Duration timeout, TimeSpan times) {

  /** The entries that a read may miss. */
  public enum Read {
    /** None: the answer has every entry that was acknowledged before the read began. */
    CONFIRMED,
    /** The newest ones: the nearest copy answers alone, which is faster. */
    ANY
  }

  public static GetOptions within(Duration timeout) {
    return new GetOptions(Read.CONFIRMED, timeout, TimeSpan.ALWAYS);
  }

  public GetOptions withTimeout(Duration newTimeout) {
    return new GetOptions(read, newTimeout, times);
  }

  public GetOptions withRead(Read newRead) {
    return new GetOptions(newRead, timeout, times);
  }

  /** Returns these options for values that were put at this time or later. */
  public GetOptions since(Instant time) {
    return new GetOptions(read, timeout, new TimeSpan(secondOf(time), times.until()));
  }

  /** Returns these options for values that were put before this time. */
  public GetOptions until(Instant time) {
    return new GetOptions(read, timeout, new TimeSpan(times.since(), secondOf(time)));
  }

  /** Rounds an instant up to whole seconds. */
  private static long secondOf(Instant instant) {
    return instant.getEpochSecond() + (instant.getNano() > 0 ? 1 : 0);
  }
}
