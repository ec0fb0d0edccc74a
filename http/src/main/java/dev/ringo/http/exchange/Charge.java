package dev.ringo.http.exchange;

import dev.ringo.model.Failure;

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

  /** Ending a transfer that holds at most this many bytes would gain too little. */
  private static final long NEGLIGIBLE_BYTES = 8 * 1024;

  /** Its pool is also the lock for this charge, since the budget closes a charge to reclaim it. */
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
  public boolean hold(long bytes) {
    synchronized (budget.pool) {
      held = bytes;
      boolean fits = makeRoom();
      if (fits) {
        settle();
      }
      return fits;
    }
  }

  /** Adds to the held bytes, or subtracts from them. Returns false if the budget is exhausted. */
  public boolean add(long bytes) {
    synchronized (budget.pool) {
      return hold(held + bytes);
    }
  }

  /**
   * Adds bytes that are in memory already, or subtracts them. Returns false if the transfer should
   * end, which is only at twice the budget's limit, so that new requests are refused first.
   */
  public boolean overdraw(long bytes) {
    synchronized (budget.pool) {
      held += bytes;
      boolean fits = makeRoom();
      settle();
      return fits || budget.used() - charged <= 2 * budget.limit();
    }
  }

  private long unsettled() {
    return isClosed ? 0 : Math.max(0, Math.min(max, held) - free) - charged;
  }

  private boolean makeRoom() {
    return unsettled() <= 0 || budget.makeRoom(unsettled());
  }

  private void settle() {
    long more = unsettled();
    charged += more;
    budget.release(-more);
  }

  /** Releases all bytes. Later changes have no effect. */
  public void close() {
    synchronized (budget.pool) {
      hold(0);
      isClosed = true;
    }
  }

  /**
   * Lets the budget close this charge during a stall.
   *
   * @param onReclaim makes the transfer drop its memory. Runs on any thread, and must not block
   */
  public Stall reclaimable(Runnable onReclaim) {
    return new Stall(onReclaim);
  }

  /** Marks the times in which a transfer waits for its client. */
  public final class Stall {

    private final Runnable onReclaim;

    private Stall(Runnable onReclaim) {
      this.onReclaim = onReclaim;
    }

    /** Begins a stall, unless one has begun already. */
    public void begin() {
      budget.addStall(this);
    }

    /** Ends the stall, if any. Must also be called when the transfer ends. */
    public void end() {
      budget.removeStall(this);
    }

    ByteBudget budget() {
      return budget;
    }

    void reclaim() {
      if (charged > NEGLIGIBLE_BYTES) {
        close();
        onReclaim.run();
      }
    }
  }
}
