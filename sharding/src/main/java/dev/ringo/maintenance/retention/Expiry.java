package dev.ringo.maintenance.retention;

import akka.actor.typed.ActorSystem;
import dev.ringo.catalog.Catalog;
import dev.ringo.catalog.CatalogEntry;
import dev.ringo.cluster.ClusterClock;
import dev.ringo.cluster.ClusterView;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.monitoring.DomainSize;
import dev.ringo.monitoring.HealthHost;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.Decision;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.log.StoredLog.Identity;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Expires the oldest chunks of domains, one by one, according to their {@link RetentionPolicy}.
 *
 * <pre>
 *   open ──full, or old──> closed ──too old, or domain too large──> expired ──10 s──> dropped
 *                                                                     └──held or not due──> stays
 * </pre>
 *
 * <p>Not thread-safe.
 */
public final class Expiry {

  private static final Logger LOG = LoggerFactory.getLogger(Expiry.class);

  /** The time for all nodes to learn that a chunk has expired, before its replicas are dropped. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  /**
   * Delay before a domain within its size limit is measured again, or a chunk is searched for
   * again.
   */
  private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(10);

  /**
   * How far in the future a timestamp recorded in the policy may be. Bounds the effect of a skewed
   * clock.
   */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);

  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

  /** Page size of the search for the first user entry. */
  private static final int PAGE_SIZE = 64;

  private final ClusterView view;
  private final Catalog catalog;
  private final ClusterClock clock;
  private final LocalReplicaInventory local;

  /** The timestamp of each open chunk's first entry, in epoch seconds. */
  private final Map<ChunkId, Long> firstEntrySeconds = new HashMap<>();

  /** When each closed chunk with a future timestamp was first seen, in epoch seconds. */
  private final Map<ChunkId, Long> ahead = new HashMap<>();

  /** The time when the chunk of each replica here was first seen expired, in nanoseconds. */
  private final Map<ChunkId, Long> expiredSince = new HashMap<>();

  /** The policy under which each chunk with held keys was last searched. */
  private final Map<ChunkId, RetentionPolicy> searched = new HashMap<>();

  /**
   * When each domain was last measured to be within its size limit, in nanoseconds, keyed by the
   * first chunk counted.
   */
  private final Map<ChunkId, Long> measured = new HashMap<>();

  /** When each chunk was last probed without being found lost, in nanoseconds. */
  private final Map<ChunkId, Long> probedAt = new HashMap<>();

  /** Retained chunks of deleted domains for which a warning has been logged. */
  private final Set<ChunkId> warned = new HashSet<>();

  public Expiry(ActorSystem<?> system) {
    this.view = ClusterView.get(system);
    this.catalog = Catalog.get(system);
    this.clock = ClusterClock.get(system);
    this.local = LocalReplicaInventory.get(system);
  }

  /** Whether a replica of a deleted or expired chunk may be dropped. */
  public boolean mayDrop(PublishedReplica replica) {
    ChunkId chunk = replica.info().id();
    firstEntrySeconds.remove(chunk);
    ahead.remove(chunk);
    Optional<Instant> reached = clock.reached();
    boolean isDeleted = catalog.isDeleted(replica.info().domain());
    if (!isDeleted && reached.isEmpty()) {
      return false;
    }
    long now = System.nanoTime();
    boolean isGraceOver = now - expiredSince.computeIfAbsent(chunk, key -> now) >= GRACE.toNanos();
    if (isDeleted) {
      return mayDropDeleted(replica.info(), reached, isGraceOver);
    }
    // Uses the time at the end of the grace period, because the node that expired the chunk may
    // have read a later time.
    Instant dropped = reached.get().plus(isGraceOver ? Duration.ZERO : GRACE);
    RetentionPolicy policy = catalog.policy(replica.info().domain());
    if (policy.protects(replica.info().number(), newest(replica), dropped)
        || (isGraceOver && hasHeldKey(replica, policy))) {
      decide(replica, replica.info().number(), true, policy);
      return false;
    }
    return isGraceOver;
  }

  /**
   * Whether the retention policy allows the deletion, which one side of a network partition may
   * have decided with a stale policy. Warns only after a while: the release of a hold may arrive
   * later than the deletion.
   */
  private boolean mayDropDeleted(ChunkInfo chunk, Optional<Instant> now, boolean shouldWarn) {
    Decision allowed =
        catalog
            .storedPolicy(chunk.domain())
            .toCompletableFuture()
            .join()
            .map(policy -> policy.checkRemoval(Optional.empty(), now))
            .orElse(Decision.UNAVAILABLE);
    if (shouldWarn
        && (allowed == Decision.LOCKED || allowed == Decision.HELD)
        && warned.add(chunk.id())) {
      LOG.warn(
          "{} was deleted by nodes that did not know of its lock or legal hold: replica {}"
              + " is retained",
          chunk.domain(),
          chunk.id().directoryName());
    }
    return allowed == Decision.DONE;
  }

  /** Forgets the chunks that have no replica here any more, and measurements that are too old. */
  public void retain(Predicate<ChunkId> isLocal) {
    Stream.of(firstEntrySeconds, ahead, expiredSince, searched)
        .forEach(chunks -> chunks.keySet().removeIf(isLocal.negate()));
    warned.removeIf(isLocal.negate());
    long now = System.nanoTime();
    Stream.of(measured, probedAt)
        .forEach(
            times -> times.values().removeIf(then -> now - then >= RECHECK_INTERVAL.toNanos()));
  }

  /** Expires a chunk if it is due. Returns whether the chunk has to be closed first. */
  public boolean mustClose(PublishedReplica replica) {
    expiredSince.remove(replica.info().id());
    RetentionPolicy policy = catalog.policy(replica.info().domain());
    if (policy.equals(RetentionPolicy.NONE) || replica.info().isTable()) {
      return false;
    } else if (!replica.isClosed()) {
      return !replica.isSealed()
          && (replica.info().number() < policy.first() || isOpenTooLong(replica, policy));
    }
    firstEntrySeconds.remove(replica.info().id());
    if (!clock.reached().orElse(Instant.EPOCH).isBefore(policy.lockEnd())) {
      expire(replica, policy);
    }
    return false;
  }

  private boolean isOpenTooLong(PublishedReplica replica, RetentionPolicy policy) {
    if (policy.retentionTime().isEmpty() || replica.entries().entries() == 0) {
      return false;
    }
    ChunkId chunk = replica.info().id();
    long now = clock.reached().orElse(Instant.EPOCH).getEpochSecond();
    if (now > 0 && !firstEntrySeconds.containsKey(chunk)) {
      firstEntrySeconds.put(chunk, Math.min(firstSecond(replica).orElse(now), now));
    }
    Duration maxAge = policy.retentionTime().get().dividedBy(RetentionPolicy.CHUNKS_PER_RETENTION);
    return firstEntrySeconds.containsKey(chunk) && isOlder(firstEntrySeconds.get(chunk), maxAge);
  }

  /** Returns the epoch second of the first user entry that is neither erased nor damaged. */
  private static Optional<Long> firstSecond(PublishedReplica replica) {
    long last = replica.log().last();
    for (long from = 1; from <= last; from += PAGE_SIZE) {
      List<Identity> page = replica.stored().identities(from, from, last, PAGE_SIZE).list();
      if (!page.isEmpty()) {
        return Optional.of(page.get(0).id().seconds());
      }
    }
    return Optional.empty();
  }

  private boolean isOlder(long second, Duration age) {
    return clock.reached().filter(Instant.ofEpochSecond(second).plus(age)::isBefore).isPresent();
  }

  private static Instant newest(PublishedReplica replica) {
    return Instant.ofEpochSecond(replica.stored().newestSecond(replica.log().last()));
  }

  /**
   * Returns the epoch second of a closed chunk's newest entry. It may be too high because of clock
   * skew.
   */
  private long newestSecond(PublishedReplica replica) {
    long newest = newest(replica).getEpochSecond();
    long now = clock.reached().map(Instant::getEpochSecond).orElse(newest);
    return newest <= now ? newest : ahead.computeIfAbsent(replica.info().id(), chunk -> now);
  }

  private void expire(PublishedReplica replica, RetentionPolicy policy) {
    DomainName domain = replica.info().domain();
    long number = replica.info().number();
    if (number < policy.first()) {
      // The chunk has expired, and is retained because it had a held key or was not due.
      if (!policy.equals(searched.get(replica.info().id()))
          && clock
              .reached()
              .filter(now -> !policy.protects(number, newest(replica), now))
              .isPresent()
          && isDue(replica, policy)) {
        if (hasHeldKey(replica, policy)) {
          searched.put(replica.info().id(), policy);
        } else {
          decide(replica, number, false, policy);
        }
      }
    } else if (number == policy.first() && isDue(replica, policy)) {
      decide(replica, number, hasHeldKey(replica, policy), policy);
    } else if (number > policy.first()
        && policy.holds().isEmpty()
        && view.missingNodes().isEmpty()
        && !probedAt.containsKey(ChunkId.of(policy.first(), domain))
        && LongStream.range(policy.first(), number)
            .allMatch(earlier -> local.replicaOf(ChunkId.of(earlier, domain)).isEmpty())
        && isDue(replica, policy)
        && isLost(ChunkId.of(policy.first(), domain))) {
      // The oldest chunk has no replica left that could trigger its expiry.
      decide(replica, policy.first(), false, policy);
    }
  }

  /** Expires or retains a chunk, based on the entries in a replica of it or of a later chunk. */
  private void decide(
      PublishedReplica replica, long chunk, boolean isRetained, RetentionPolicy policy) {
    Instant latest = clock.reached().orElseGet(Instant::now).plus(MAX_CLOCK_SKEW);
    Instant newest = Collections.min(List.of(newest(replica), latest));
    catalog.expire(replica.info().domain(), chunk, isRetained, newest, policy);
  }

  /** Whether no node is missing, and each one answers that it has no replica of a chunk. */
  private boolean isLost(ChunkId chunk) {
    boolean isLost =
        view.missingNodes().isEmpty()
            && view.membership().addresses().keySet().stream()
                .allMatch(node -> hasNoReplica(node, chunk));
    if (!isLost) {
      probedAt.put(chunk, System.nanoTime());
    }
    return isLost;
  }

  private boolean hasNoReplica(NodeId node, ChunkId chunk) {
    return view.<ReplicaHost.Command, ReplicaHost.FindReplicaReply>await(
            node,
            ReplicaHost.NAME,
            replyTo -> new ReplicaHost.FindReplica(chunk, 0, Optional.empty(), replyTo),
            REPLY_TIMEOUT)
        .filter(reply -> reply.answer().found().isEmpty())
        .isPresent();
  }

  private boolean isDue(PublishedReplica replica, RetentionPolicy policy) {
    return policy.retentionTime().filter(age -> isOlder(newestSecond(replica), age)).isPresent()
        || (policy.retentionBytes().isPresent()
            && exceedsSize(
                replica.info(), sizeThreshold(replica, policy.retentionBytes().getAsLong())));
  }

  /**
   * Returns the size above which the oldest chunk of a domain expires. Half of the retention size
   * has to be in later chunks, as a small domain may have most of its data in this one.
   */
  private static long sizeThreshold(PublishedReplica oldest, long retentionBytes) {
    return Math.max(retentionBytes, oldest.entries().entryBytes() + retentionBytes / 2);
  }

  private static boolean hasHeldKey(PublishedReplica replica, RetentionPolicy policy) {
    return policy.holds().stream().anyMatch(key -> has(replica, key));
  }

  private static boolean has(PublishedReplica replica, byte[] key) {
    try {
      return replica.stored().holds(key, replica.log().last());
    } catch (DamagedEntryException e) {
      // The damaged entry may belong to the key.
      return true;
    }
  }

  /** Whether a domain exceeds a size limit. A negative result is cached briefly. */
  private boolean exceedsSize(ChunkInfo from, long max) {
    long now = System.nanoTime();
    if (now - measured.getOrDefault(from.id(), now - RECHECK_INTERVAL.toNanos())
        < RECHECK_INTERVAL.toNanos()) {
      return false;
    }
    boolean exceedsSize = sizeFrom(from.domain(), from.number()) > max;
    if (!exceedsSize) {
      measured.put(from.id(), now);
    }
    return exceedsSize;
  }

  /**
   * Returns the size of a domain's chunks starting at the given one, over all nodes that respond.
   * Returns 0 if chunks are counted twice, which happens when rejoined nodes report replicas that
   * have been replaced.
   */
  private long sizeFrom(DomainName domain, long first) {
    CompletionStage<DomainSize> sum =
        CompletableFuture.completedFuture(new DomainSize(domain, 0, 0, 0));
    for (NodeId node : view.membership().reachable()) {
      sum =
          sum.thenCombine(
              view.<HealthHost.HealthRequest, HealthHost.DomainSizes>ask(
                  node,
                  HealthHost.NAME,
                  replyTo -> new HealthHost.GetSize(domain, first, replyTo),
                  REPLY_TIMEOUT),
              Expiry::plus);
    }
    DomainSize size = sum.toCompletableFuture().join();
    long chunks = catalog.find(domain).map(CatalogEntry::chunks).orElse(0L) - first;
    return size.chunks() > chunks ? 0 : size.bytes();
  }

  private static DomainSize plus(DomainSize sum, Optional<HealthHost.DomainSizes> reply) {
    return reply.stream().flatMap(sizes -> sizes.domains().stream()).reduce(sum, DomainSize::plus);
  }
}
