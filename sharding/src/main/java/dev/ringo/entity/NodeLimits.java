package dev.ringo.entity;

import dev.ringo.cluster.Membership;
import dev.ringo.metadata.MemberServices;
import dev.ringo.monitoring.RateLimit;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.store.CatchUpPermits;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The limits that all owners on a node share, and the idempotency keys that they have read.
 *
 * @param uncommitted bytes that all owners have appended and not committed yet
 * @param catchUp bytes per second for repairs, handovers and open chunks
 * @param rebalance bytes per second for transfers while nothing is urgent
 * @param urgentUntil the {@link System#nanoTime} until which the node counts as repairing a chunk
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
    AtomicLong urgentUntil,
    MovePermits moves,
    Map<NodeId, CatchUpPermits> catchUpPermits,
    AtomicLong keys,
    EarlierIdempotencyKeys earlierKeys) {

  /** Longer than the interval between an owner's ticks, and the gap between two repairs. */
  private static final Duration URGENCY_TIMEOUT = Duration.ofSeconds(5);

  static NodeLimits of(MemberServices member, LocalReplicaInventory local, OwnerSettings settings) {
    long retention = DeduplicationWindowLoader.retentionSeconds(settings.deduplication());
    return new NodeLimits(
        settings.maxUncommittedBytesOfNode(),
        new AtomicLong(),
        new RateLimit(settings.catchUpBytesPerSecond()),
        new RateLimit(settings.rebalanceBytesPerSecond()),
        new AtomicLong(System.nanoTime()),
        new MovePermits(settings.maxConcurrentMoves()),
        new ConcurrentHashMap<>(),
        new AtomicLong(),
        new EarlierIdempotencyKeys(
            new IdempotencyKeyReader(member, local, retention),
            retention,
            member.system().executionContext()));
  }

  /** Records that an owner has a replica to repair. */
  void markUrgent(long nanos) {
    urgentUntil.set(nanos + URGENCY_TIMEOUT.toNanos());
  }

  /**
   * Returns the limit for the next step of a transfer. Urgent work may be waiting for the permits
   * of a move, so all transfers inherit its rate.
   */
  RateLimit transferLimit(Membership membership, long nanos) {
    return membership.isDraining() || urgentUntil.get() - nanos > 0 ? catchUp : rebalance;
  }

  boolean hasCapacityForKeys(OwnerSettings settings) {
    return keys.get() < settings.deduplication().keys();
  }

  boolean hasCapacityFor(long bytes) {
    return uncommitted.get() + bytes <= maxUncommitted;
  }
}
