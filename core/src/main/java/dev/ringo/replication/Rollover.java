package dev.ringo.replication;

import java.util.OptionalLong;

/**
 * Ends a full chunk of a domain, and has the next chunk created.
 *
 * <pre>
 *   open ──full──> preparing ──next owner replied──> sealed ──committed──> creating
 *                                  closed &lt;──recorded in the log── next chunk exists &lt;──┘
 * </pre>
 *
 * The chunk is sealed only once the next chunk's owner is ready. If that takes long, this chunk
 * accepts puts beyond its size meanwhile.
 *
 * <p>Pure; not thread-safe. Non-final only so that tests can inject a bug and check that the
 * simulation finds it.
 */
public class Rollover {
  /** The chunk's size relative to its limits. */
  public enum Fill {
    BELOW_LIMIT,
    /** The chunk is sealed as soon as the next chunk's owner is ready. */
    FULL,
    /** The chunk is sealed even if writers then have to wait. */
    OVERFULL
  }

  /** The owner's view of the next chunk. Requests may be lost, and are repeated. */
  public interface Successor {
    /** Returns the elapsed time, in the caller's unit. */
    long now();

    /** Whether the catalog lists the next chunk. */
    boolean isListed();

    /** Asks whether the next chunk's owner is running; {@link #onPrepared} receives the reply. */
    void prepare();

    /** Asks the next chunk's owner to create it; {@link #onCreated} receives the reply. */
    void create();
  }

  /**
   * Timeouts in the unit of {@link Successor#now}.
   *
   * @param prepare how long puts to a full chunk wait for the next chunk's owner
   * @param resend the time after which a request is repeated
   */
  public record Timeouts(long prepare, long resend) {}

  /** Puts wait for the copy of a lone replica for the timeout of a preparation divided by this. */
  private static final int COPY_WAIT_DIVISOR = 4;

  private final Ownership ownership;
  private final Timeouts timeouts;
  private final Successor successor;
  private OptionalLong fullSince = OptionalLong.empty();
  private OptionalLong lastSent = OptionalLong.empty();
  private boolean isPrepared;

  /** Since when puts have been waiting for a second replica. */
  private OptionalLong loneSince = OptionalLong.empty();

  public Rollover(Ownership ownership, Timeouts timeouts, Successor successor) {
    this.ownership = ownership;
    this.timeouts = timeouts;
    this.successor = successor;
  }

  /** Takes the next step. Must be called after appends, commits and replies, and periodically. */
  public final void advance(Fill fill) {
    if (!ownership.needsSecondReplica()) {
      loneSince = OptionalLong.empty();
    }
    boolean isCopySlow =
        loneSince.isPresent()
            && successor.now() - loneSince.getAsLong() >= timeouts.prepare() / COPY_WAIT_DIVISOR;
    roll(isCopySlow ? Fill.OVERFULL : fill);
  }

  /**
   * Must be called before each put. After an unclean election it seals the chunk, because readers
   * that have passed lost entries would miss new ones at their indexes.
   */
  public final void beforePut() {
    if (ownership.state().mayHaveLostEntries()) {
      roll(Fill.OVERFULL);
    } else if (ownership.needsSecondReplica() && loneSince.isEmpty()) {
      loneSince = OptionalLong.of(successor.now());
    }
  }

  private void roll(Fill fill) {
    if (fill != Fill.BELOW_LIMIT && fullSince.isEmpty()) {
      fullSince = OptionalLong.of(successor.now());
    }
    if (ownership.phase() != Ownership.Phase.SERVING || ownership.hasNext() || !isInProgress()) {
      return;
    }
    boolean isListed = successor.isListed();

    if (!ownership.isSealed() && (isPrepared || isListed || fill == Fill.OVERFULL)) {
      ownership.seal();

      lastSent = OptionalLong.empty();
    }
    if (!ownership.isSealed()) {
      send(successor::prepare);
    } else if (ownership.isSealCommitted() && isListed) {
      ownership.next();
    } else if (ownership.isSealCommitted()) {
      send(successor::create);
    }
  }

  private void send(Runnable request) {
    if (lastSent.isEmpty() || successor.now() - lastSent.getAsLong() >= timeouts.resend()) {
      lastSent = OptionalLong.of(successor.now());
      request.run();
    }
  }

  /** Handles the reply of an owner of the next chunk. */
  public final void onPrepared() {
    isPrepared = true;
  }

  /** Records that the next chunk exists. */
  public final void onCreated() {

    if (ownership.phase() == Ownership.Phase.SERVING && ownership.isSealCommitted()) {
      ownership.next();
    }
  }

  /** Whether the chunk is full or sealed, and not closed yet. */
  public final boolean isInProgress() {
    return (fullSince.isPresent() || ownership.isSealed()) && !ownership.isClosed();
  }

  /** Whether puts have to wait for the next chunk, or for a second replica. */
  public final boolean holdsPuts() {
    if (ownership.needsSecondReplica()) {
      return true;
    }
    return isInProgress()
        && (ownership.isSealed() || successor.now() - fullSince.getAsLong() < timeouts.prepare());
  }
}
