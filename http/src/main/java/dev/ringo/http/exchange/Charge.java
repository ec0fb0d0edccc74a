package dev.ringo.http.exchange;

import dev.ringo.client.Failure;

/**
 * The bytes of a budget that one request holds. Thread-safe. An endless reply always holds {@link
 * #WAITING} bytes of the budget for watches, so that only the bytes beyond them are charged here.
 */
public final class Charge {

  /** Bytes that an endless reply holds while nothing changes. */
  public static final long WAITING = 32 * 1024;

  public static final Failure NO_ROOM =
      new Failure(
          Failure.Reason.BUSY,
          "this node has no memory left to buffer changes for this reader; resume after the"
            + " last one received");

  private final ByteBudget budget;
  private final long free;
  private final long most;
  private long held;
  private long charged;
  private boolean isClosed;

  private Charge(ByteBudget budget, long free, long most) {
    this.budget = budget;
    this.free = free;
    this.most = most;
  }

  public static Charge to(ByteBudget budget) {
    return new Charge(budget, 0, Long.MAX_VALUE);
  }

  /** Returns the charge of an endless reply, with an upper limit in bytes. */
  public static Charge ofWatch(ByteBudget replies, long most) {
    return new Charge(replies, WAITING, most);
  }

  /** Changes the number of held bytes. Returns false if there is no room for more. */
  public synchronized boolean hold(long bytes) {
    held = bytes;
    long more = isClosed ? 0 : Math.max(0, Math.min(most, held) - free) - charged;
    if (more > 0 && !budget.tryTake(more)) {
      return false;
    }
    budget.giveBack(Math.max(0, -more));
    charged += more;
    return true;
  }

  /** Adds to the held bytes, or subtracts from them. Returns false if there is no room. */
  public synchronized boolean add(long bytes) {
    return hold(held + bytes);
  }

  /** Gives back all bytes. Later changes have no effect. */
  public synchronized void close() {
    hold(0);
    isClosed = true;
  }
}
