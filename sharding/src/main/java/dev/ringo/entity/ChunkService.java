package dev.ringo.entity;

import dev.ringo.replica.OwnerMessage.Request;

/** The service of an owned chunk for its clients: a domain's chunk or a table's partition. */
interface ChunkService {

  /** Starts the service: the ownership serves from now on. */
  default void serving() {}

  /** Whether writes can be accepted or refused now, rather than wait. */
  boolean isReadyForPuts();

  /** Serves a request; returns false if this kind of chunk does not support it. */
  boolean serve(Request request);

  /** Takes the next step to end a full chunk. Must be called while the owner serves. */
  default void advance() {}

  /** Ends a domain's chunk even if it is not full. */
  default void end() {}

  /** Whether clients wait for the copies, or the service waits for something else. */
  boolean isWaiting();

  /** Reacts to a higher committed index, or a higher index held by all copies. */
  void committed();

  /** Reacts to the confirmation of the ownership in a round, and in all earlier ones. */
  void confirmed(long round);

  /** Drops requests that have waited long: their clients have asked again. */
  void tick();

  /**
   * Handles a node's report that its copy is out of date, or in no list any more.
   *
   * @return whether the copy may be dropped
   */
  boolean mayDrop(ChunkOwner.LookAfter ask);

  /** Ends the service. Waiting clients get no answer, as the fate of their entries is unknown. */
  default void close() {}
}
