package dev.ringo.client.internal;

import dev.ringo.client.Failure.Reason;
import dev.ringo.client.Failure;
import dev.ringo.client.ValueLimits;
import dev.ringo.format.Frame;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** The deadline of one get, and its share of the client's reply budget. Thread-safe. */
final class ReplyBudget {

  /**
   * Bytes of the longest entry that any member puts in one piece. Members without a disk put longer
   * ones than nodes with a disk.
   */
  static final int LONGEST = ValueLimits.MOST_INLINE + 2 * Frame.MAX_KEY_BYTES;

  static final Failure EXHAUSTED =
      new Failure(
          Reason.BUSY,
          "this client has reached its limit of reply bytes in flight"
            + " (ringo.client.max-reply-bytes): try again later");

  private final AtomicLong all;
  private final long limit;
  private final int most;
  private final long deadlineNanos;
  private long bytes;

  /**
   * Creates an empty share.
   *
   * @param all bytes that all gets of the client hold
   * @param limit of {@code all}
   * @param most bytes that one get can need, unless it finds an entry of {@link #LONGEST}
   */
  ReplyBudget(AtomicLong all, long limit, int most, Duration timeout) {
    this.all = all;
    this.limit = limit;
    this.most = most;
    this.deadlineNanos = System.nanoTime() + timeout.toNanos();
  }

  int most() {
    return most;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  /**
   * Grows the share to a size; returns false and changes nothing if there is no room. A get that is
   * alone always has room.
   */
  synchronized boolean growTo(int newBytes) {
    long more = Math.max(0, newBytes - bytes);
    long taken = all.addAndGet(more);
    if (taken > limit && taken > bytes + more) {
      all.addAndGet(-more);
      return false;
    }
    bytes += more;
    return true;
  }

  synchronized void release() {
    all.addAndGet(-bytes);
    bytes = 0;
  }
}
