package dev.ringo.entity;

import dev.ringo.replica.OwnerMessage.Request;

/** Serves client requests for an owned chunk: a domain's chunk or a table's partition. */
interface ChunkService {

  /** Starts the service: the ownership serves from now on. */
  default void serving() {}

  /** Whether writes can be accepted or refused now, rather than wait. */
  boolean isReadyForPuts();

  /** Serves a request; returns false if this kind of chunk does not support it. */
  boolean serve(Request request);

  /** Takes the next step to close a full chunk. Must be called while the owner serves. */
  default void advance() {}

  /** Seals a domain's chunk even if it is not full. */
  default void seal() {}

  /** Whether clients wait for the replicas, or the service waits for something else. */
  boolean isWaiting();

  /** Reacts to a higher committed index, or a higher index held by all replicas. */
  void committed();

  /** Reacts to the confirmation of the ownership in a round, and in all earlier ones. */
  void confirmed(long round);

  /** Drops requests that have waited long: their clients have asked again. */
  void tick();

  /**
   * Handles a node's report that its replica is out of date, or no longer in the replica set.
   *
   * @return whether the replica may be dropped
   */
  boolean mayDrop(ChunkOwner.Reconcile ask);

  /**
   * Stops the service. Waiting clients get no reply, because the outcome of their writes is
   * unknown.
   */
  default void close() {}
}
