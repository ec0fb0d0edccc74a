package dev.ringo.http.exchange;

import dev.ringo.client.Failure;

/**
 * The bytes of a budget that one request holds. Thread-safe. A watch always holds {@link
 * #IDLE_WATCH_BYTES} bytes of the budget for watches, so that only the bytes beyond them are
 * charged here.
 */
public final class Charge {

  /** Bytes that an idle watch holds. */
  public static final long IDLE_WATCH_BYTES = 32 * 1024;

  public static final Failure BUDGET_EXHAUSTED =
      new Failure(
          Failure.Reason.BUSY,
          "this node has no memory left to buffer changes for this reader; resume after the"
              + " last one received");

  private final ByteBudget budget;
  private final long free;
  private final long max;
  private long held;
  private long charged;
  private boolean isClosed;

  private Charge(ByteBudget budget, long free, long max) {
    this.budget = budget;
    this.free = free;
    this.max = max;
  }

  public static Charge to(ByteBudget budget) {
    return new Charge(budget, 0, Long.MAX_VALUE);
  }

  /** Returns the charge of a watch, with an upper limit in bytes. */
  public static Charge ofWatch(ByteBudget replies, long max) {
    return new Charge(replies, IDLE_WATCH_BYTES, max);
  }

  /** Changes the number of held bytes. Returns false if the budget is exhausted. */
  public synchronized boolean hold(long bytes) {
    held = bytes;
    long more = isClosed ? 0 : Math.max(0, Math.min(max, held) - free) - charged;
    if (more > 0 && !budget.tryAcquire(more)) {
      return false;
    }
    budget.release(Math.max(0, -more));
    charged += more;
    return true;
  }

  /** Adds to the held bytes, or subtracts from them. Returns false if the budget is exhausted. */
  public synchronized boolean add(long bytes) {
    return hold(held + bytes);
  }

  /** Releases all bytes. Later changes have no effect. */
  public synchronized void close() {
    hold(0);
    isClosed = true;
  }
}
