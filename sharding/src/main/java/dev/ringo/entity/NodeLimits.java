package dev.ringo.entity;

import akka.actor.typed.ActorSystem;
import dev.ringo.monitoring.RateLimit;
import dev.ringo.replica.CatchUpPermits;
import dev.ringo.ring.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The limits that all owners on a node share, and the idempotency keys that they have read.
 *
 * @param uncommitted bytes that all owners have appended and not committed yet
 * @param catchUp bytes per second for repairs, handovers and open chunks
 * @param rebalance bytes per second for transfers that no replica count or leaving node depends on
 * @param moves a permit for each chunk that moves a replica although none is missing
 * @param catchUpPermits catch-up permits by target node
 * @param keys idempotency keys that are kept for open chunks
 * @param earlierKeys idempotency keys of sealed chunks, for the owners of the next ones
 */
record NodeLimits(
    long maxUncommitted,
    AtomicLong uncommitted,
    RateLimit catchUp,
    RateLimit rebalance,
    MovePermits moves,
    Map<NodeId, CatchUpPermits> catchUpPermits,
    AtomicLong keys,
    EarlierIdempotencyKeys earlierKeys) {

  static NodeLimits of(ActorSystem<?> system, OwnerSettings settings) {
    long retention = DeduplicationWindowLoader.retentionSeconds(settings.deduplication());
    return new NodeLimits(
        settings.maxUncommittedBytesOfNode(),
        new AtomicLong(),
        new RateLimit(settings.catchUpBytesPerSecond()),
        new RateLimit(settings.rebalanceBytesPerSecond()),
        new MovePermits(settings.maxConcurrentMoves()),
        new ConcurrentHashMap<>(),
        new AtomicLong(),
        new EarlierIdempotencyKeys(
            new IdempotencyKeyReader(system, retention), retention, system.executionContext()));
  }

  boolean hasCapacityForKeys(OwnerSettings settings) {
    return keys.get() < settings.deduplication().keys();
  }

  boolean hasCapacityFor(long bytes) {
    return uncommitted.get() + bytes <= maxUncommitted;
  }
}
