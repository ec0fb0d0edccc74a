package dev.ringo.request.read;

import dev.ringo.format.Frame;
import dev.ringo.format.Metadata;
import dev.ringo.model.Failure;
import dev.ringo.model.Failure.Reason;
import dev.ringo.model.ValueLimits;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** The deadline of one get, and its share of the client's reply budget. Thread-safe. */
public final class ReplyBudget {

  /**
   * Size in bytes of the largest inline entry that any member can put. Diskless members have a
   * higher inline limit than nodes with a disk.
   */
  static final int MAX_ENTRY_BYTES =
      ValueLimits.MAX_INLINE + 2 * Frame.MAX_KEY_BYTES + Metadata.MAX_FRAME_BYTES;

  public static final Failure EXHAUSTED =
      new Failure(
          Reason.BUSY,
          "this client has reached its limit of reply bytes in flight"
              + " (ringo.client.max-reply-bytes): try again later");

  private final AtomicLong total;
  private final long limit;
  private final int max;
  private final long deadlineNanos;
  private long bytes;
  private boolean isReleased;
  private volatile boolean isLate;

  /**
   * Creates an empty share.
   *
   * @param total bytes that all gets of the client hold
   * @param limit of {@code total}
   * @param max bytes that one get can need, unless it finds an entry of {@link #MAX_ENTRY_BYTES}
   */
  public ReplyBudget(AtomicLong total, long limit, int max, Duration timeout) {
    this.total = total;
    this.limit = limit;
    this.max = max;
    this.deadlineNanos = System.nanoTime() + timeout.toNanos();
  }

  int max() {
    return max;
  }

  public long deadlineNanos() {
    return deadlineNanos;
  }

  /** Records that the get has been granted a hedge, so that its reads do not wait for one. */
  void markLate() {
    isLate = true;
  }

  boolean isLate() {
    return isLate;
  }

  /**
   * Grows the share to the given size. Returns false and changes nothing if that would exceed the
   * budget, or after its release. Always succeeds for the only get in flight.
   */
  synchronized boolean growTo(int newBytes) {
    if (isReleased) {
      return false;
    }
    long more = Math.max(0, newBytes - bytes);
    long taken = total.addAndGet(more);
    if (taken > limit && taken > bytes + more) {
      total.addAndGet(-more);
      return false;
    }
    bytes += more;
    return true;
  }

  synchronized void release() {
    total.addAndGet(-bytes);
    bytes = 0;
    isReleased = true;
  }
}
