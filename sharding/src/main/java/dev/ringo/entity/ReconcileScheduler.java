package dev.ringo.entity;

import akka.actor.typed.ActorSystem;
import dev.ringo.catalog.Catalog;
import dev.ringo.catalog.CatalogEntry;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.entity.ChunkOwner.Reconcile;
import dev.ringo.maintenance.retention.Expiry;
import dev.ringo.replica.BackgroundTask;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.PublishedReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReconcileQueue;
import dev.ringo.replication.ReconcileQueue.Need;
import dev.ringo.replication.ReconcileQueue.Role;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.StoreId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Wakes the owners of chunks whose replicas are missing, misplaced or stale according to the
 * replica on this node, because clients may never access these chunks. A replica is examined only
 * when it, its domain or the cluster changes. The {@link WakeRule} decides whether to wake its
 * owner, and the {@link ReconcileQueue} when. The local replica shows when the owner is done.
 *
 * <p>Runs on its own thread, and does no I/O.
 */
final class ReconcileScheduler {

  /**
   * Interval at which events are handled. Most states that need an owner pass within it, because
   * the owner is at work already. Events of chunks in the window are handled immediately.
   */
  private static final long BATCH_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** How long a suspect replica is reported if no new owner claims it. */
  private static final long SUSPECT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** How long a replica that this node has lost is reported if it is not replaced. */
  private static final long LOSS_NANOS = TimeUnit.MINUTES.toNanos(2);

  /** Moves beyond the owners' permits that are woken ahead, so that no permit stays unused. */
  private static final int MOVES_AHEAD = 3;

  /** The state of the cluster; all replicas are examined when it changes. */
  private record ClusterState(
      Membership membership,
      List<String> missing,
      Set<StoreId> awaited,
      long forgetVersion,
      long countsVersion,
      boolean mayLowerCounts,
      boolean mayRebalance) {}

  /** The first report of a suspect replica, and the epoch that it followed then. */
  private record FirstReport(long time, Epoch promised) {}

  private final LocalReplicaInventory local;
  private final ClusterView view;
  private final NodeId self;
  private final Catalog catalog;
  private final Expiry expiry;
  private final OwnerSettings settings;
  private final Consumer<Reconcile> owners;
  private final ReconcileQueue queue;
  private final CatchUpCheck catchUp = new CatchUpCheck(this::takeCensus);
  private final long originNanos = System.nanoTime();

  private final Set<ChunkId> changedChunks = ConcurrentHashMap.newKeySet();
  private final Set<DomainName> changedDomains = ConcurrentHashMap.newKeySet();
  private final Semaphore wakeUp = new Semaphore(0);
  private volatile Set<ChunkId> window = Set.of();
  private volatile ReconcileStats stats = new ReconcileStats(0, 0, 0);

  /** The open chunks of each domain, which a change of the catalog may affect. */
  private final Map<DomainName, Set<ChunkId>> watched = new HashMap<>();

  private final Map<ChunkId, Optional<FirstReport>> suspects = new HashMap<>();

  /** The state at the last pass over all replicas; null before the first. */
  private ClusterState examinedState;

  private WakeRule rule;
  private long nextBatch;

  /** When the next timeout for an absent node expires. */
  private long nextPass = Long.MAX_VALUE;

  private long examined;
  private long woken;

  private ReconcileScheduler(
      ActorSystem<?> system, OwnerSettings settings, Consumer<Reconcile> owners) {
    this.local = LocalReplicaInventory.get(system);
    this.view = ClusterView.get(system);
    this.self = view.self().orElseThrow().id();
    this.catalog = Catalog.get(system);
    this.expiry = Expiry.start(system, changedChunks::add);
    this.settings = settings;
    this.owners = owners;
    this.queue =
        new ReconcileQueue(
            new ReconcileQueue.Limits(
                settings.maxConcurrentReconciliations(),
                settings.maxConcurrentMoves() + MOVES_AHEAD,
                settings.catchUpBytesPerSecond()));
  }

  /** Starts the scheduler of a node; {@code owners} receives its reports. */
  static ReconcileScheduler start(
      ActorSystem<?> system, OwnerSettings settings, Consumer<Reconcile> owners) {
    ReconcileScheduler scheduler = new ReconcileScheduler(system, settings, owners);
    scheduler.local.subscribe(scheduler::onChange);
    scheduler.catalog.subscribe(scheduler.changedDomains::add);
    BackgroundTask.repeatWhenDue(
        system, "ringo-reconcile", Duration.ofNanos(BATCH_NANOS), scheduler.wakeUp, scheduler::run);
    return scheduler;
  }

  /** Thread-safe. */
  ReconcileStats stats() {
    return stats;
  }

  private void onChange(ChunkId chunk) {
    changedChunks.add(chunk);
    if (window.contains(chunk)) {
      wakeUp.release();
    }
  }

  private CompletableFuture<ReplicaCensus> takeCensus(ChunkId chunk) {
    CompletableFuture<ReplicaCensus> census = CatchUpCheck.takeCensus(view, self, chunk);
    CompletionStage<ReplicaCensus> stage = census;
    stage.thenRun(wakeUp::release);
    return census;
  }

  private long now() {
    return System.nanoTime() - originNanos;
  }

  /** Does what is due, and returns the time until more is. */
  private Duration run() {
    ClusterState state =
        new ClusterState(
            view.membership(),
            view.missing(),
            view.awaitedStores(),
            view.image().forgottenStores().size(),
            catalog.countsVersion(),
            catalog.countsVersion() > 0 && !view.isInMinority(),
            mayRebalance());
    if (!state.equals(examinedState) || now() >= nextPass) {
      examineAll(state);
    }
    if (now() >= nextBatch) {
      nextBatch = now() + BATCH_NANOS;
      handleEvents();
    }
    window.stream().filter(changedChunks::remove).forEach(this::examine);
    reportDue();
    catchUp.poll(local::clearBehind, local::markBehind);
    stats = new ReconcileStats(examined + expiry.examined(), woken, queue.size());
    return Duration.ofNanos(Math.min(Math.min(nextBatch, nextPass), queue.nextDue()) - now());
  }

  /**
   * Whether no node has just joined or may be restarting. Without a node, the ring also reassigns
   * some chunks that had no replica on it, and they would move there and back.
   */
  private boolean mayRebalance() {
    Instant cutoff = Instant.now().minus(settings.reconciliation().replaceAfter());
    return view.isSettled()
        && view.missingNodes().stream().allMatch(node -> node.since().isBefore(cutoff));
  }

  private void examineAll(ClusterState state) {
    rule =
        new WakeRule(
            state.membership(),
            settings.reconciliation(),
            replica -> view.absence(replica.node(), replica.store()),
            replica -> view.isDead(replica.node(), replica.store()),
            state.awaited(),
            state.mayRebalance(),
            replica -> attainableCount(replica, state));
    // If the pass fails, the next run repeats it.
    examinedState = null;
    nextPass = Long.MAX_VALUE;
    for (PublishedReplica replica : local.after(Optional.empty())) {
      ChunkId chunk = replica.info().id();
      if (rule.mayMissCommit(replica)) {
        suspects.putIfAbsent(chunk, Optional.empty());
      }
      changedChunks.remove(chunk);
      examine(chunk);
    }
    List.copyOf(suspects.keySet()).forEach(this::examine);
    examinedState = state;
  }

  /** Without a majority, owners cannot apply a lower count, so they are not woken for it. */
  private int attainableCount(PublishedReplica replica, ClusterState state) {
    int count = catalog.replicaCount(replica.info());
    return state.mayLowerCounts() || catalog.changedCount(replica.info().domain()).isEmpty()
        ? count
        : Math.max(count, replica.replicas().members().size());
  }

  private void handleEvents() {
    BackgroundTask.drain(
        local.suspect(),
        chunk -> {
          suspects.put(chunk, Optional.empty());
          changedChunks.add(chunk);
        });
    BackgroundTask.drain(
        changedDomains,
        domain -> Optional.ofNullable(watched.remove(domain)).ifPresent(changedChunks::addAll));
    BackgroundTask.drain(changedChunks, this::examine);
  }

  /** Brings the queue up to date for a chunk, and returns whether the chunk needs its owner. */
  private boolean examine(ChunkId chunk) {
    examined++;
    Optional<PublishedReplica> replica = local.replicaOf(chunk);
    Optional<Need> need =
        replica.isPresent()
            ? needOf(chunk, replica.get())
            : needOfLost(chunk).filter(any -> isMember());
    need.ifPresentOrElse(it -> queue.offer(chunk, it, now()), () -> queue.remove(chunk, now()));
    trackLag(chunk, replica);
    return need.isPresent();
  }

  /** A chunk stays marked as behind until its replicas confirm that the owner has repaired it. */
  private void trackLag(ChunkId chunk, Optional<PublishedReplica> replica) {
    if (!local.behind().contains(chunk)) {
      if (replica.isEmpty() && suspects.containsKey(chunk)) {
        local.markBehind(chunk);
      }
    } else if (suspects.containsKey(chunk)) {
      catchUp.cancel(chunk);
    } else if (replica.filter(it -> catalog.isRemoved(it.info())).isPresent()) {
      catchUp.forget(chunk);
      local.clearBehind(chunk);
    } else {
      catchUp.request(chunk);
    }
  }

  private boolean isMember() {
    return rule.membership().stores().containsKey(self);
  }

  private Optional<Need> needOf(ChunkId chunk, PublishedReplica replica) {
    ChunkInfo info = replica.info();
    boolean isRemoved = catalog.isRemoved(info);
    if (!isRemoved && !replica.isSealed()) {
      watched.computeIfAbsent(info.domain(), domain -> new HashSet<>()).add(chunk);
    }
    if (isRemoved) {
      suspects.remove(chunk);
      return Optional.empty();
    }
    // A recovery may have lost the record. A failed creation leaves an empty log.
    if (replica.log().last() > 0) {
      // A closed chunk proves that the next one existed, even if no replica of that is left.
      catalog.publish(replica.isClosed() ? info.at(info.number() + 1) : info);
    }
    if (!isMember()) {
      return Optional.empty();
    }
    rule.nextTimeout(replica)
        .ifPresent(
            timeout ->
                nextPass = Math.min(nextPass, now() + TimeUnit.NANOSECONDS.convert(timeout)));
    boolean isStale =
        isSuspect(chunk, replica.promised(), SUSPECT_NANOS)
            || local.newer().isMissedBy(replica)
            || local.longer().areAheadOf(replica);
    return rule.needOf(replica, isStale, mustClose(chunk, replica));
  }

  private Optional<Need> needOfLost(ChunkId chunk) {
    int factor =
        catalog
            .findByChunk(chunk)
            .map(CatalogEntry::firstChunk)
            .map(catalog::replicaCount)
            .orElse(0);
    boolean isWanted = rule.membership().ring().placementOfNew(chunk, factor).contains(self);
    return isSuspect(chunk, Epoch.NONE, isWanted ? LOSS_NANOS : SUSPECT_NANOS)
        ? Optional.of(new Need(Math.max(1, factor - 1), Role.WITNESS, false, 0))
        : Optional.empty();
  }

  /** A suspicion ends when an owner claims the replica, or it has been reported for long enough. */
  private boolean isSuspect(ChunkId chunk, Epoch promised, long reportNanos) {
    suspects
        .getOrDefault(chunk, Optional.empty())
        .filter(first -> !first.promised().equals(promised) || now() - first.time() > reportNanos)
        .ifPresent(ended -> suspects.remove(chunk));
    return suspects.containsKey(chunk);
  }

  private boolean mustClose(ChunkId chunk, PublishedReplica replica) {
    return !replica.info().isTable()
        && !replica.isSealed()
        && (expiry.mustClose(replica.info().domain(), chunk)
            || local.isSealRequested(chunk)
            || isLeftOpen(replica));
  }

  /** Whether an open chunk is fenced, or has a successor although it has no seal. */
  private boolean isLeftOpen(PublishedReplica replica) {
    return replica.hasUnresolvedTail()
        || catalog
            .find(replica.info().domain())
            .filter(entry -> entry.chunks() > replica.chunks())
            .isPresent();
  }

  private void reportDue() {
    List<ChunkId> due = queue.poll(now());
    Set<ChunkId> before = window;
    window = queue.running();
    for (ChunkId chunk : due) {
      // Appends and timeouts can end a need without an event.
      if (examine(chunk)) {
        woken += before.contains(chunk) ? 0 : 1;
        Reconcile report = reportOf(chunk);
        suspects.replace(
            chunk, Optional.empty(), Optional.of(new FirstReport(now(), report.promised())));
        owners.accept(report);
      } else {
        wakeUp.release();
      }
    }
  }

  private Reconcile reportOf(ChunkId chunk) {
    Optional<PublishedReplica> found = local.replicaOf(chunk);
    if (found.isEmpty()) {
      ReplicaId placeholder = new ReplicaId(self, 0, 0);
      return new Reconcile(chunk, placeholder, Epoch.NONE, LogPosition.ORIGIN, false);
    }
    PublishedReplica replica = found.get();
    return new Reconcile(
        chunk,
        replica.replica(),
        replica.promised(),
        replica.replicaSetAt().forcedIn(replica.log()),
        mustClose(chunk, replica));
  }
}
