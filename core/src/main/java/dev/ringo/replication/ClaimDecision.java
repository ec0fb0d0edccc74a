package dev.ringo.replication;

import java.util.Optional;

/** What a node does with a claim, according to its own metadata image. */
public enum ClaimDecision {
  /** No reply until the image has the claim's epoch. */
  WAIT,
  /** {@link Protocol.ClaimRefused}, with the epoch in the image. */
  REFUSE,
  /** {@link Protocol.ReplicaGone}, because the replica was in an earlier store of the node. */
  GONE,
  /** The replica answers if the store has it. Otherwise it is gone. */
  OPEN,
  /**
   * Like {@link #OPEN}, but a missing replica is created, once the store has no other one of the
   * chunk.
   */
  OPEN_OR_CREATE;

  /**
   * Decides on a claim.
   *
   * @param state must be empty until the image has the registration of the node's process, which
   *     ends the epochs that a rolled-back store may have forgotten
   * @param store the id of the node's store
   */
  public static ClaimDecision of(Protocol.Claim claim, Optional<ChunkState> state, long store) {
    int order = state.map(it -> it.epoch().compareTo(claim.epoch())).orElse(-1);
    if (order != 0) {
      return order < 0 ? WAIT : REFUSE;
    } else if (claim.replica().store() != store) {
      return GONE;
    }
    return state.get().allowsCreation(claim) ? OPEN_OR_CREATE : OPEN;
  }
}
