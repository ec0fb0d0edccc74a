package dev.ringo.entity;

import dev.ringo.entity.EarlierIdempotencyKeys.Sealed;
import dev.ringo.monitoring.RateLimit;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.NodeId;
import java.lang.ref.SoftReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The limits that all owners on a node share, and the idempotency keys that they have read.
 *
 * @param uncommitted bytes that all owners have appended and not committed yet
 * @param moves a permit for each chunk that moves a replica although none is missing
 * @param catchUpPermits catch-up permits by target node
 * @param keys idempotency keys that are kept for open chunks
 * @param sealedKeys idempotency keys of sealed chunks, for the owners of the next ones. They may be
 *     evicted under memory pressure
 */
record NodeLimits(
    long maxUncommitted,
    AtomicLong uncommitted,
    RateLimit catchUp,
    Semaphore moves,
    Map<NodeId, CatchUpPermits> catchUpPermits,
    AtomicLong keys,
    Map<ChunkInfo, SoftReference<Sealed>> sealedKeys) {

  static NodeLimits of(OwnerSettings settings) {
    return new NodeLimits(
        settings.maxUncommittedBytesOfNode(),
        new AtomicLong(),
        new RateLimit(settings.catchUpBytesPerSecond()),
        new Semaphore(settings.maxConcurrentMoves()),
        new ConcurrentHashMap<>(),
        new AtomicLong(),
        new ConcurrentHashMap<>());
  }

  boolean hasCapacityFor(long bytes) {
    return uncommitted.get() + bytes <= maxUncommitted;
  }
}
