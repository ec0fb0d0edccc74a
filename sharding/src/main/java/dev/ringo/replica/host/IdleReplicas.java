package dev.ringo.replica.host;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import dev.ringo.replica.Replica;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replica.store.StorageLimit;
import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the active replicas that are due for passivation. A replica is in use as long as an actor
 * that claimed it is alive: that actor sends its appends directly, and would claim the replica
 * again as soon as it stopped. No timer runs while there is no active replica. Confined to the
 * host's actor.
 */
final class IdleReplicas {

  /** Watches are renewed because Akka ignores the watch of a node that is not yet a member. */
  private static final Duration WATCH_RENEWAL = Duration.ofMinutes(10);

  /** Approximate memory of an active replica without entries. */
  private static final long ACTOR_BYTES = 16 * 1024;

  private static final class Usage {
    final Set<ActorRef<?>> claimants = new HashSet<>();

    /** The state at the last check, and since when it is unchanged; null after a message. */
    PublishedReplica seen;

    long sinceNanos;
  }

  private record Watch(Set<ChunkId> chunks, long sinceNanos) {}

  private final ActorContext<ReplicaHost.Command> context;
  private final Map<ChunkId, PublishedReplica> published;
  private final StorageLimit limit;
  private final PassivationPolicy policy;
  private final Map<ChunkId, Usage> active = new HashMap<>();
  private final Set<ChunkId> unclaimed = new HashSet<>();
  private final Set<ChunkId> due = new LinkedHashSet<>();

  /** The watched claimants, the oldest watch first. */
  private final Map<ActorRef<?>, Watch> watches = new LinkedHashMap<>();

  private boolean isCheckScheduled;

  IdleReplicas(
      ActorContext<ReplicaHost.Command> context,
      Map<ChunkId, PublishedReplica> published,
      StorageLimit limit,
      PassivationPolicy policy) {
    this.context = context;
    this.published = published;
    this.limit = limit;
    this.policy = policy;
  }

  void onStarted(ChunkId chunk) {
    active.put(chunk, new Usage());
    unclaimed.add(chunk);
    scheduleCheck();
  }

  void onStopped(ChunkId chunk) {
    active.remove(chunk);
    unclaimed.remove(chunk);
    due.remove(chunk);
  }

  void onMessage(ChunkId chunk, Replica.Command message) {
    Usage usage = active.get(chunk);
    if (usage == null) {
      return;
    }
    usage.seen = null;
    due.remove(chunk);
    if (message instanceof Replica.Claim claim) {
      usage.claimants.add(claim.replyTo());
      unclaimed.remove(chunk);
      if (!watches.containsKey(claim.replyTo())) {
        watch(claim.replyTo(), new HashSet<>());
      }
      watches.get(claim.replyTo()).chunks().add(chunk);
    }
  }

  /** Removes a replica that was due at the last check and has had no message since. */
  Optional<ChunkId> poll() {
    Optional<ChunkId> next = due.stream().findFirst();
    next.ifPresent(due::remove);
    return next;
  }

  private void watch(ActorRef<?> claimant, Set<ChunkId> chunks) {
    watches.put(claimant, new Watch(chunks, System.nanoTime()));
    context.watchWith(claimant, new ReplicaHost.Task(() -> onClaimantStopped(claimant)));
  }

  private void onClaimantStopped(ActorRef<?> claimant) {
    for (ChunkId chunk : watches.remove(claimant).chunks()) {
      Usage usage = active.get(chunk);
      if (usage != null && usage.claimants.remove(claimant) && usage.claimants.isEmpty()) {
        unclaimed.add(chunk);
      }
    }
  }

  private void scheduleCheck() {
    if (!isCheckScheduled && !active.isEmpty()) {
      isCheckScheduled = true;
      context.scheduleOnce(
          policy.checkInterval(), context.getSelf(), new ReplicaHost.Task(this::check));
    }
  }

  private void check() {
    isCheckScheduled = false;
    scheduleCheck();
    long now = System.nanoTime();
    boolean isMemoryScarce = limit.stored() + unclaimed.size() * ACTOR_BYTES > limit.maxBytes() / 2;
    due.clear();
    for (ChunkId chunk : unclaimed) {
      Usage usage = active.get(chunk);
      PublishedReplica replica = published.get(chunk);
      if (replica == null || !replica.equals(usage.seen)) {
        usage.seen = replica;
        usage.sinceNanos = now;
      } else if (policy.isDue(replica, Duration.ofNanos(now - usage.sinceNanos), isMemoryScarce)) {
        due.add(chunk);
      }
    }
    renewWatches(now);
  }

  private void renewWatches(long now) {
    while (!watches.isEmpty()) {
      ActorRef<?> oldest = watches.keySet().iterator().next();
      if (now - watches.get(oldest).sinceNanos() < WATCH_RENEWAL.toNanos()) {
        return;
      }
      context.unwatch(oldest);
      watch(oldest, watches.remove(oldest).chunks());
    }
  }
}
