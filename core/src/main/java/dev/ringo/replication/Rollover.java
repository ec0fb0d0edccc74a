package dev.ringo.replication;

import java.util.Optional;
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
 * <p>A log has one committed seal, so only one ownership ever commits a seal that it wrote itself.
 * That ownership issues the <em>permit</em> for one {@link PreparedCreation}. Any other ownership
 * requests a creation that all members take part in ({@link Takeover}). An owner that finds the
 * record of the next chunk never creates it again: its replicas may only be unreachable.
 *
 * <p>A {@linkplain Ownership#isSuspended suspended} chunk takes the steps in another order: the
 * next chunk is created first, and the seal follows when a majority of the replicas is back.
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

    /**
     * Asks the next chunk's owner to prepare; {@link #onPrepared} receives the reply.
     *
     * @param isUrgent see {@link PreparedCreation#prepare}
     */
    void prepare(boolean isUrgent);

    /** Asks the next chunk's owner to create it; {@link #onCreated} receives the reply. */
    void create(Optional<Epoch> permit);
  }

  /**
   * Timeouts in the unit of {@link Successor#now}.
   *
   * @param prepare how long puts to a full chunk wait for the next chunk's owner
   * @param resend the time after which a request is repeated
   */
  public record Timeouts(long prepare, long resend) {}

  private final Ownership ownership;
  private final Timeouts timeouts;
  private final Successor successor;
  private OptionalLong fullSince = OptionalLong.empty();
  private OptionalLong lastSent = OptionalLong.empty();
  private boolean hasWrittenSeal;
  private boolean isPrepared;
  private boolean isCreated;

  /** The offer in the first reply. It never changes, so that at most one creation is permitted. */
  private Optional<Epoch> offer = Optional.empty();

  public Rollover(Ownership ownership, Timeouts timeouts, Successor successor) {
    this.ownership = ownership;
    this.timeouts = timeouts;
    this.successor = successor;
  }

  /** Takes the next step. Must be called after appends, commits and replies, and periodically. */
  public final void advance(Fill fill) {
    if (!ownership.isSuspended()) {
      roll(isFenced() ? Fill.OVERFULL : fill);
    } else if (!hasContinued()) {
      send(() -> successor.create(Optional.empty()));
    }
  }

  /**
   * Whether the chunk must be sealed before its next put. A forced recovery may have dropped
   * entries that readers have passed, and they would miss new entries at those indexes.
   */
  public final boolean wouldReuseIndexes() {
    return !ownership.isSealed() && ownership.mayHaveLostEntries();
  }

  /** Whether the next chunk may have entries already, so that this one must take no more. */
  protected boolean isFenced() {
    return ownership.epoch().isFinal();
  }

  /** Whether the chunk is suspended, and the next one exists. */
  public final boolean hasContinued() {
    return ownership.isSuspended()
        && (isCreated || ownership.hasFoundNext() || successor.isListed());
  }

  private void roll(Fill fill) {
    if (fill != Fill.BELOW_LIMIT && fullSince.isEmpty()) {
      fullSince = OptionalLong.of(successor.now());
    }
    if (ownership.phase() != Ownership.Phase.SERVING || ownership.hasNext() || !isInProgress()) {
      return;
    }
    boolean isListed = successor.isListed();
    boolean isUnprepared = !isPrepared && !isListed;
    if (!ownership.isSealed() && (!isUnprepared || fill == Fill.OVERFULL)) {
      ownership.seal();
      hasWrittenSeal = true;
      lastSent = OptionalLong.empty();
    }
    if (isUnprepared && (!ownership.isSealed() || mayPermit())) {
      send(() -> successor.prepare(ownership.isSealed()));
    } else if (ownership.isSealCommitted() && isListed) {
      ownership.next();
    } else if (ownership.isSealCommitted()) {
      send(() -> successor.create(offer.filter(any -> mayPermit())));
    }
  }

  /** Whether no other ownership can issue a permit. A forced recovery may have lost a seal. */
  protected boolean mayPermit() {
    return hasWrittenSeal
        && !isFenced()
        && ownership.replicaSetAt().forced().equals(LogPosition.ORIGIN);
  }

  private void send(Runnable request) {
    if (lastSent.isEmpty() || successor.now() - lastSent.getAsLong() >= timeouts.resend()) {
      lastSent = OptionalLong.of(successor.now());
      request.run();
    }
  }

  /** Handles the reply of an owner of the next chunk. */
  public final void onPrepared(PreparedCreation.Prepared reply) {
    if (!isPrepared) {
      isPrepared = true;
      offer = reply.offer();
      lastSent = OptionalLong.empty();
    }
  }

  /** Records that the next chunk exists. */
  public final void onCreated() {
    isCreated = true;
    if (ownership.phase() == Ownership.Phase.SERVING && ownership.isSealCommitted()) {
      ownership.next();
    }
  }

  /** Whether the chunk is full or sealed, and not closed yet. */
  public final boolean isInProgress() {
    return (fullSince.isPresent() || ownership.isSealed()) && !ownership.isClosed();
  }

  /** Whether puts have to wait for the next chunk. */
  public final boolean holdsPuts() {
    if (isFenced()) {
      return !ownership.isClosed();
    }
    return isInProgress()
        && (ownership.isSealed() || successor.now() - fullSince.getAsLong() < timeouts.prepare());
  }
}
