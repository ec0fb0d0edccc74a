package dev.ringo.metadata.image;

import dev.ringo.format.CodecTag;
import dev.ringo.ring.NodeName;
import dev.ringo.ring.StoreId;

/**
 * A store that belongs to the cluster, whether it is running or not.
 *
 * @param voter the identity under which it votes if it is chosen
 * @param offset the log offset at which it last registered
 */
public record StoreRegistration(
    StoreId store,
    StoreLocation location,
    VoterProgress voter,
    long offset,
    State state,
    StoreHistory history) {

  /** The state of the process that has registered. */
  public enum State {
    /** It has not joined the Akka cluster yet, or was downed. */
    @CodecTag(0)
    REGISTERED,
    /** It has joined the Akka cluster, and may have stopped since. */
    @CodecTag(1)
    JOINED,
    /** It has exited with the store in its memory. */
    @CodecTag(2)
    LOST,
    /** It has joined, and is much slower than its peers. */
    @CodecTag(3)
    SLOW,
    /** It has joined, and hands its work over before a planned stop. It may have stopped since. */
    @CodecTag(4)
    STOPPING;

    public boolean hasJoined() {
      return this == JOINED || isDemoted();
    }

    /**
     * Whether it gets no leadership, ownership or reads, and nobody waits for it, while other
     * stores can do the work.
     */
    public boolean isDemoted() {
      return this == SLOW || this == STOPPING;
    }
  }

  public NodeName name() {
    return new NodeName(store.node(), location.host());
  }

  /** Whether the process that has registered started on a directory that may have lost writes. */
  public boolean isRolledBack() {
    return history.rolledBackAt() == offset;
  }

  public boolean isRetired() {
    return history.failure().isPresent();
  }

  StoreRegistration in(State next) {
    return new StoreRegistration(store, location, voter, offset, next, history);
  }

  StoreRegistration with(StoreHistory next) {
    return new StoreRegistration(store, location, voter, offset, state, next);
  }
}
