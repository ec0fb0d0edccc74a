package dev.ringo.replica;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.javadsl.Behaviors;
import dev.ringo.catalog.Catalog;
import dev.ringo.cluster.ClusterClock;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Feature;
import dev.ringo.cluster.JoinCompatibilityCheck;
import dev.ringo.cluster.Membership;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.extension.PermanentActor;
import dev.ringo.journal.FileJournal;
import dev.ringo.membership.RollbackBlocks;
import dev.ringo.membership.RollbackBlocks.Block;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.ControlMessage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Keeps the previous release from opening this node's directory or joining through this node, while
 * any node is in a state that that release would mishandle. Sends and writes nothing otherwise. For
 * storage nodes only. Thread-safe.
 *
 * <p>Also maintains {@link ClusterView#isAhead}, which must be saved before a minority continues.
 */
public final class RollbackGuard implements Extension {

  private static final ExtensionId<RollbackGuard> ID = new OnePerSystem<>(RollbackGuard::new);
  private static final String NAME = "ringo-rollback-guard";
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration LEASE = Duration.ofSeconds(10);
  private static final Duration REPLY_TIMEOUT = LEASE.dividedBy(2);

  /** Every full stop passes through a minority, which must not block a rollback. */
  private static final Duration MINORITY_GRACE = Duration.ofMinutes(1);

  private static final String UNRESOLVED_TAIL = "a chunk has an unresolved tail";
  private static final String BUCKET = "a domain is an S3 bucket";
  private static final String VERSION_ERASURE = "the erasure of a version is not done on all nodes";

  /** Renews blocks. The receiver replies once it enforces them. */
  record Announce(List<Block> blocks, ActorRef<Enforced> replyTo) implements ControlMessage {}

  record Enforced(NodeId node) implements ControlMessage {}

  private enum Check {
    INSTANCE
  }

  /** An announcement of this node's block that all these members have confirmed. */
  private record Round(Map<NodeId, ?> members, long startNanos) {}

  private final ClusterView view;
  private final NodeId self;
  private final Catalog catalog;
  private final ClusterClock clock;
  private final LocalReplicaInventory local;
  private final StoreHealth health;
  private final ErasedKeys erased;
  private final ActorRef<Object> actor;
  private final AtomicBoolean isRequested = new AtomicBoolean();

  /** The keys are the chunks whose replica here has an unresolved tail. */
  private final Map<ChunkId, ChunkInfo> unresolved = new ConcurrentHashMap<>();

  /** The keys are the fenced chunks whose other replicas may not know of the next chunk. */
  private final Map<ChunkId, ChunkInfo> fenced = new ConcurrentHashMap<>();

  /** The known nodes that were last seen with the previous release. */
  private final Set<NodeId> notUpgraded = ConcurrentHashMap.newKeySet();

  private volatile RollbackFiles.State state;
  private volatile Optional<Round> confirmed = Optional.empty();

  // Only the actor uses these.
  private final Optional<RollbackFiles> files;
  private final RollbackBlocks blocks = new RollbackBlocks(LEASE.toNanos());
  private long majorityNanos = System.nanoTime();

  private RollbackGuard(ActorSystem<?> system) {
    view = ClusterView.get(system);
    self = view.self().orElseThrow().id();
    catalog = Catalog.get(system);
    clock = ClusterClock.get(system);
    local = LocalReplicaInventory.get(system);
    health = StoreHealth.get(system);
    files =
        local.areInMemory() || NodeDirectory.isNew(FileJournal.directory(system))
            ? Optional.empty()
            : Optional.of(new RollbackFiles(FileJournal.directory(system)));
    state = files.map(it -> it.load(self)).orElse(RollbackFiles.State.NONE);
    state.blocks().forEach(block -> blocks.renew(block, System.nanoTime()));
    if (state.blocks().stream().map(Block::reason).anyMatch(BUCKET::equals)) {
      // The catalog may not be loaded yet.
      view.buckets().assume();
    }
    erased = ErasedKeys.get(system);
    if (blocks.of(self).isPresent()) {
      // Confirmations are not saved, and the saved reason is only the first that applied.
      erased.all().forEach(erased::requireConfirmation);
    }
    local.subscribe(this::onReplicaChanged);
    Runnable unregister =
        JoinCompatibilityCheck.refuseEarlierReleases(system.settings().config(), this::joinRefusal);
    system.getWhenTerminated().thenRun(unregister);
    actor = PermanentActor.start(system, behavior(), NAME, DispatcherSelector.blocking());
  }

  public static RollbackGuard get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Returns why this node cannot be rolled back; empty if it can. */
  public Optional<String> reason() {
    RollbackFiles.State now = state;
    return firstReason(now)
        .or(() -> Optional.of("half of the nodes or more are missing"))
        .filter(any -> now.isDirectoryBlocked());
  }

  private static Optional<String> firstReason(RollbackFiles.State state) {
    return state.blocks().stream().map(Block::reason).findFirst();
  }

  /** A refused node exits, which would destroy the replicas in its memory. */
  private Optional<String> joinRefusal() {
    return firstReason(state).filter(any -> !local.areInMemory() || notUpgraded.isEmpty());
  }

  /**
   * Returns whether a domain may continue after a suspended chunk: no node runs the previous
   * release, and all members keep it out. Starts to arrange that, so call it again after false.
   */
  public boolean ensureBlockedForTail() {
    if (!notUpgraded.isEmpty() || !view.allSupport(Feature.ROLLBACK_BLOCKS)) {
      return false;
    }
    boolean isEnforced =
        confirmed
            .filter(round -> round.members().equals(view.membership().addresses()))
            .filter(round -> System.nanoTime() - round.startNanos() < LEASE.toNanos())
            .isPresent();
    if (!isRequested.getAndSet(true) && state.blocks().isEmpty()) {
      actor.tell(Check.INSTANCE);
    }
    return isEnforced;
  }

  /** Whether a known node was last seen with the previous release, which it may still run. */
  public boolean knowsEarlierRelease() {
    return notUpgraded.stream().anyMatch(node -> !view.supports(node, Feature.ROLLBACK_BLOCKS));
  }

  /**
   * Blocks a rollback ahead of the erasure of a version, which the previous release would ignore.
   * Completes once that is saved, or after a second. Never fails.
   */
  public CompletionStage<?> blockForVersionErasure() {
    Block block =
        state.blocks().stream()
            .filter(it -> it.node().equals(self))
            .findAny()
            .orElse(new Block(self, VERSION_ERASURE));
    return view.<Announce, Enforced>askLocal(
        NAME, replyTo -> new Announce(List.of(block), replyTo), INTERVAL);
  }

  private void onReplicaChanged(ChunkId chunk) {
    unresolved.compute(
        chunk,
        (same, before) ->
            local
                .replicaOf(chunk)
                .filter(it -> it.hasUnresolvedTail() && it.replicas().contains(it.replica()))
                .map(PublishedReplica::info)
                .orElse(null));
    fenced.compute(
        chunk,
        (same, before) ->
            local
                .replicaOf(chunk)
                .filter(it -> unresolved.containsKey(chunk) || wasResolvedAlone(it))
                .map(PublishedReplica::info)
                .orElse(null));
  }

  private static boolean wasResolvedAlone(PublishedReplica replica) {
    return replica.promised().isFinal()
        && !replica.info().isTable()
        && replica.replicas().members().size() == 1;
  }

  private boolean concernsNoOtherNode(ChunkInfo chunk) {
    return catalog.isRemoved(chunk)
        || (catalog.replicaCount(chunk) == 1 && !unresolved.containsKey(chunk.id()));
  }

  /** Returns false while this store is ahead and has not saved that. */
  private boolean updateAhead(boolean hasMajority) {
    if (view.isInMemory()) {
      return true;
    }
    boolean wasAhead = view.isAhead();
    boolean isAhead =
        (wasAhead && !health.hasReadAll(chunk -> local.replicaOf(chunk).isPresent()))
            || ((wasAhead || !hasMajority)
                && !fenced.values().stream().allMatch(this::concernsNoOtherNode));
    view.setAhead(isAhead);
    return wasAhead || !isAhead;
  }

  private Behavior<Object> behavior() {
    return Behaviors.withTimers(
        timers -> {
          timers.startSingleTimer(Check.INSTANCE, INTERVAL);
          return Behaviors.receiveMessage(
              message -> {
                if (message instanceof Announce request) {
                  request.blocks().forEach(block -> blocks.renew(block, System.nanoTime()));
                  enforce(true);
                  request.replyTo().tell(new Enforced(self));
                } else {
                  timers.startSingleTimer(Check.INSTANCE, INTERVAL);
                  check(view.membership(), System.nanoTime());
                }
                return Behaviors.same();
              });
        });
  }

  private void check(Membership members, long now) {
    if (!members.addresses().containsKey(self)) {
      // A node that is starting or stopping cannot tell whether a reason has ended.
      blocks.expire(any -> true, now);
      majorityNanos = now;
      return;
    }
    Set<NodeId> known = view.knownNodes();
    notUpgraded.addAll(view.lacking(Feature.ROLLBACK_BLOCKS));
    notUpgraded.removeIf(it -> !known.contains(it) || view.supports(it, Feature.ROLLBACK_BLOCKS));

    Optional<Block> own = localReason().map(reason -> new Block(self, reason));
    own.ifPresent(block -> blocks.renew(block, now));
    List<Block> ofAbsent =
        blocks.expire(node -> known.contains(node) && !members.reachable().contains(node), now);
    boolean hasMajority = view.reachesMajorityOfKnownNodes();
    if (hasMajority) {
      majorityNanos = now;
    }
    boolean isLasting =
        state.isDirectoryBlocked() || now - majorityNanos > MINORITY_GRACE.toNanos();
    enforce(!blocks.all().isEmpty() || (!hasMajority && isLasting));
    boolean mayContinue = updateAhead(hasMajority);
    if (own.isPresent() || !ofAbsent.isEmpty()) {
      announce(Stream.concat(own.stream(), ofAbsent.stream()).toList(), members)
          .thenAccept(
              byAll -> {
                if (byAll && own.isPresent() && mayContinue) {
                  confirmed = Optional.of(new Round(members.addresses(), now));
                }
              });
    }
  }

  private Optional<String> localReason() {
    // Read first, so that the checks below see all that has been loaded.
    boolean isLoaded =
        health.hasReadAll(chunk -> local.replicaOf(chunk).isPresent())
            && clock.status().isPresent();
    Optional<String> before = blocks.of(self).map(Block::reason);
    // After a restart, the catalog may not list the next chunk yet.
    boolean hasTail =
        unresolved.values().stream()
            .filter(chunk -> !catalog.isRemoved(chunk))
            .anyMatch(chunk -> before.equals(Optional.of(UNRESOLVED_TAIL)) || hasNext(chunk));
    if (isRequested.getAndSet(false) || hasTail) {
      return Optional.of(UNRESOLVED_TAIL);
    } else if (catalog.hasRevokedDeletion()) {
      return Optional.of("a deletion was revoked");
    } else if (clock.status().filter(status -> !status.trusted()).isPresent()) {
      return Optional.of("the clocks are not trusted");
    } else if (erased.unconfirmed().findAny().isPresent()) {
      return Optional.of(VERSION_ERASURE);
    } else if (catalog.hasBuckets()) {
      return Optional.of(BUCKET);
    } else if (catalog.hasChangedCounts()) {
      return Optional.of("a replica count was changed");
    }
    return before.filter(any -> !isLoaded);
  }

  private boolean hasNext(ChunkInfo chunk) {
    return catalog.find(chunk.domain()).filter(it -> it.chunks() > chunk.number() + 1).isPresent();
  }

  private void enforce(boolean isDirectoryBlocked) {
    RollbackFiles.State next = new RollbackFiles.State(isDirectoryBlocked, blocks.all());
    files.ifPresent(it -> it.save(next));
    state = next;
  }

  /** Returns whether all other members that understand the announcement have confirmed it. */
  private CompletionStage<Boolean> announce(List<Block> announced, Membership members) {
    Function<ActorRef<Enforced>, Announce> request = replyTo -> new Announce(announced, replyTo);
    return members.addresses().keySet().stream()
        .filter(node -> !node.equals(self) && view.supports(node, Feature.ROLLBACK_BLOCKS))
        .map(node -> view.ask(node, NAME, request, REPLY_TIMEOUT).thenApply(Optional::isPresent))
        .reduce(
            CompletableFuture.completedFuture(true),
            (all, one) -> all.thenCombine(one, Boolean::logicalAnd));
  }
}
