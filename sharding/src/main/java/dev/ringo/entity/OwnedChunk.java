package dev.ringo.entity;

import akka.actor.typed.javadsl.ActorContext;
import dev.ringo.entity.CreateChunk.CreateReply;
import dev.ringo.entity.CreateChunk.CreateStatus;
import dev.ringo.replica.host.ReplicaHost;
import dev.ringo.replica.read.OwnerMessage;
import dev.ringo.replica.read.OwnerMessage.Request;
import dev.ringo.replica.read.ReplicaReader;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replication.ChildProtocol.ChildId;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.OwnedLog;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.Replicators;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;

/**
 * Carries out the decisions of an {@link Ownership}. Holds the links to the replicas, and the
 * {@link ChunkService} that serves the chunk's clients.
 */
final class OwnedChunk extends Replicators {

  /** The idle timeout of an owner that clients do not use. Exceeds the interval of reports. */
  private static final Duration UNUSED_IDLE_TIMEOUT = Duration.ofMillis(1500);

  /** The idle timeout of an owner whose chunk is closed, or whose children poll an absent node. */
  private static final Duration SHORT_IDLE_TIMEOUT = Duration.ofSeconds(10);

  /** The time for the replicas to learn of a commit, in units of {@code resend-after}. */
  private static final int COMMIT_RESEND_INTERVALS = 3;

  /**
   * The time after which a stalled repair is given up, in the same unit: two minutes by default.
   */
  private static final int STALL_RESEND_INTERVALS = 400;

  /** Number of previous owners of an open chunk at which the idle timeout doubles. */
  private static final int OWNERS_TO_DOUBLE_TIMEOUT = 10;

  /** Maximum idle timeout. Akka's timers are limited to 248 days. */
  private static final Duration MAX_IDLE_TIMEOUT = Duration.ofDays(100);

  /** Maximum number of times that the takeover timeout doubles. */
  private static final int MAX_DOUBLINGS = 3;

  private final OwnerServices services;
  private final ChunkInfo info;
  private final ChunkId id;
  private final Ownership ownership;
  private final ChunkContext chunk;
  private final ReplicaPlacement placement;
  private final ChunkService service;
  private final LongSupplier childIncarnations;
  private final CatalogCheck catalogCheck;

  /** The log that readers get once the {@link #catalogCheck} has passed, and reads are admitted. */
  private Optional<OwnedLog> unpublished = Optional.empty();

  /** This chunk's share of the uncommitted bytes of all owners on the node. */
  private long uncommitted;

  /** When the election ended, or was last seen running. */
  private long startedNanos = System.nanoTime();

  private final Duration takeoverTimeout;
  private final ChunkProposer proposer;

  /** The last time when entries were committed, or none were waiting for that. */
  private long progressNanos = System.nanoTime();

  private long committedNanos = startedNanos;
  private long reportedNanos = startedNanos;
  private long usedNanos = startedNanos;

  /** Whether clients have used this ownership, and whether they have read since it was closed. */
  private boolean wasUsed;

  private boolean wasReadClosed;

  /** The result of {@link #awaitsOnlyAbsentNodes} at the last tick. */
  private boolean isParked;

  private Epoch lostTo = Epoch.NONE;

  /**
   * Claims the replicas of a chunk whose state has this owner's epoch.
   *
   * @param slowClaims the number of preceding claims that were {@link #wasTooSlow too slow}
   * @param childIncarnations numbers the replica children across all ownerships of the entity
   */
  OwnedChunk(
      OwnerServices services,
      ActorContext<OwnerMessage> context,
      ChunkState claimed,
      ChunkProposer proposer,
      OwnerSettings settings,
      NodeLimits limits,
      int slowClaims,
      LongSupplier childIncarnations) {
    this.childIncarnations = childIncarnations;
    this.services = services;
    this.proposer = proposer;
    this.info = claimed.info();
    this.id = info.id();
    this.ownership = new Ownership(claimed, this);
    this.chunk =
        new ChunkContext(
            context,
            info,
            id,
            ownership,
            new DeduplicationWindowLoader(
                services.view(),
                services.rpc(),
                services.clock(),
                context,
                id,
                settings.deduplicationOf(info)),
            settings,
            limits,
            services.view(),
            services.rpc(),
            services.local(),
            services.view().self().orElseThrow());
    this.catalogCheck = new CatalogCheck(chunk, services.catalog());
    this.placement =
        new ReplicaPlacement(
            chunk,
            services.log(),
            services.catalog(),
            services.connectivity(),
            services.typicalLatency());
    this.service =
        info.isTable()
            ? new OwnedTable(
                chunk, services.transport(), services.catalog(), OwnerClock.of(services.clock()))
            : new OwnedDomain(
                chunk, services.transport(), services.catalog(), services.otherOwners());
    // Two entities that compete for a chunk need different timeouts.
    Duration timeout =
        settings.takeoverTimeout().multipliedBy(1L << Math.min(slowClaims, MAX_DOUBLINGS));
    this.takeoverTimeout =
        timeout.plusMillis(ThreadLocalRandom.current().nextLong(timeout.toMillis()));
    ownership.start();
    step(placement::tick);
  }

  @Override
  protected Ownership ownership() {
    return ownership;
  }

  ChunkInfo info() {
    return info;
  }

  boolean isServing() {
    return ownership.phase() == Ownership.Phase.SERVING
        && (chunk.deduplication().isLoaded() || ownership.isSealed());
  }

  /** Empty unless {@link dev.ringo.replication.ReplicaReconciler#isOffline}. */
  Optional<ReadStatus> offlineReason() {
    return placement.offlineReason();
  }

  /** Prepares for a put, and returns whether it can be served now. */
  boolean admitsPut() {
    if (isServing()) {
      step(service::beforePut);
    }
    return isServing() && service.isReadyForPuts();
  }

  /** Whether a request that is no put can be served now. */
  boolean admitsRead() {
    return service.isReadyForReads();
  }

  /** Whether {@link #serve} may be called. */
  boolean acceptsRequests() {
    return isServing() && catalogCheck.hasPassed();
  }

  /** Whether the start of the service, or a commit, takes too long, and a new claim may help. */
  boolean isStuck() {

    return isTimedOut() && !ownership.waitsForCapacity();
  }

  /** Whether the takeover timed out . */
  boolean wasTooSlow() {
    return ownership.phase() != Ownership.Phase.LOST && !isServing() && isTimedOut();
  }

  private boolean isTimedOut() {
    long now = System.nanoTime();
    if (isServing()) {
      return ownership.uncommittedBytes() > 0
          && now - progressNanos > chunk.settings().stalledAfter().toNanos();
    }
    boolean isReading = ownership.phase() == Ownership.Phase.SERVING;
    long since = isReading ? chunk.deduplication().waitingSinceNanos() : startedNanos;
    // Once a replica has the barrier, the others catch up or are excluded.
    return now - since > takeoverTimeout.toNanos()
        && (isReading || ownership.holding(ownership.log().last()).isEmpty());
  }

  /**
   * Returns the idle timeout of the owner. It grows with the number of previous owners, because
   * each adds an epoch run to the log, which all replicas keep in memory.
   */
  Duration idleTimeout() {
    long base = chunk.settings().idleAfter().toMillis();
    if (isUnused()) {
      return Duration.ofMillis(Math.min(base, UNUSED_IDLE_TIMEOUT.toMillis()));
    }
    return Duration.ofMillis(
        ownership.isClosed() || isParked
            ? Math.min(base, SHORT_IDLE_TIMEOUT.toMillis())
            : scaledByOwners(chunk.settings().idleAfter()).toMillis());
  }

  private Duration scaledByOwners(Duration timeout) {
    long millis =
        timeout.toMillis()
            * (OWNERS_TO_DOUBLE_TIMEOUT + ownership.log().runs().size())
            / OWNERS_TO_DOUBLE_TIMEOUT;
    return Duration.ofMillis(Math.min(millis, MAX_IDLE_TIMEOUT.toMillis()));
  }

  /** Whether nothing is in flight, and no client has read the chunk since the last call. */
  boolean isIdle() {
    if (chunk.local().owned().wasRead(id)) {
      markUsed();
      return false;
    }
    return !hasWorkLeft() && !(isUnused() && isFinishing());
  }

  /** Returns whether the owner may stop now. Seals a chunk that is costly to take over instead. */
  boolean prepareEviction() {
    if (!isIdle()) {
      return false;
    } else if (isServing()) {
      step(service::beforeEviction);
    }
    return isIdle() && !isFinishing();
  }

  /** Whether the owner was woken only for reconciliation, or its clients have moved on. */
  private boolean isUnused() {
    if (isParked && System.nanoTime() - usedNanos > SHORT_IDLE_TIMEOUT.toNanos()) {
      return true;
    }
    return !info.isTable() && !(ownership.isClosed() ? wasReadClosed : wasUsed);
  }

  private void markUsed() {
    wasUsed = true;
    usedNanos = System.nanoTime();
  }

  /** Whether the last commit may not have reached the replicas, or a node is still reporting. */
  private boolean isFinishing() {
    long now = System.nanoTime();
    long sinceCommit = now - committedNanos;
    return sinceCommit < COMMIT_RESEND_INTERVALS * chunk.settings().resendAfter().toNanos()
        || now - reportedNanos < UNUSED_IDLE_TIMEOUT.toNanos();
  }

  private boolean hasWorkLeft() {
    return isWaiting() && !awaitsOnlyAbsentNodes() && !isRepairStalled();
  }

  /**
   * Whether the owner may stop because no replica advances, and the chunk has lost its slot in the
   * {@link ReconcileScheduler} of every node. These wake another owner when it is the chunk's turn.
   */
  private boolean isRepairStalled() {
    Duration timeout = chunk.settings().resendAfter().multipliedBy(STALL_RESEND_INTERVALS);
    return !info.isTable() && !isUrgent() && placement.isStalledFor(scaledByOwners(timeout));
  }

  /**
   * Whether the owner may stop although replicas are absent. Their nodes find what they have missed
   * when they return, and otherwise the surviving replicas wake an owner to replace them.
   */
  private boolean awaitsOnlyAbsentNodes() {
    return !info.isTable() && !isUrgent() && placement.awaitsOnlyAbsentNodes();
  }

  /** Whether the owner needs frequent ticks, because a client or a commit may depend on them. */
  boolean isUrgent() {
    return !isServing()
        || ownership.isChanging()
        || ownership.committed() < ownership.log().last()
        || service.isWaiting()
        || placement.awaitsPing();
  }

  /** Whether clients wait for the owner, or the owner waits for replicas. */
  boolean isWaiting() {
    return !isServing()
        || ownership.uncommittedBytes() > 0
        || service.isWaiting()
        || service.hasTimers()
        || !placement.isSettled();
  }

  /** Runs a step of the ownership, and updates the count of uncommitted bytes. */
  void step(Runnable step) {
    if (ownership.uncommittedBytes() == 0) {
      progressNanos = System.nanoTime();
    }
    step.run();
    placement.advance();
    countUncommitted(ownership.uncommittedBytes());
  }

  private void countUncommitted(long now) {
    chunk.limits().uncommitted().addAndGet(now - uncommitted);
    uncommitted = now;
  }

  /** Advances the rollover of a full chunk, or the expiry of keys, as far as possible. */
  void advance() {
    if (isServing()) {
      catalogCheck.advance();
    }
    publishIfReady();
    step(service::advance);
    publishIfReady();
  }

  private void publishIfReady() {
    if (catalogCheck.hasPassed() && admitsRead()) {
      unpublished.ifPresent(log -> chunk.local().owned().publish(id, log));
      unpublished = Optional.empty();
    }
  }

  void tick() {
    if (ownership.phase() == Ownership.Phase.CLAIMING) {
      startedNanos = System.nanoTime();
    }
    proposer.state().ifPresent(this::onState);
    service.tick();
    if (ownership.phase() == Ownership.Phase.SERVING) {
      chunk.deduplication().resume(chunk.holders(chunk.deduplication().last()));
    }
    step(placement::tick);
    isParked = awaitsOnlyAbsentNodes();
  }

  private void onState(ChunkState next) {
    ChunkState before = ownership.state();
    step(() -> ownership.onState(next));
    if (ownership.state().version() == before.version()) {
      return;
    }
    committedNanos = System.nanoTime();
    List<NodeId> inSync = next.inSync().stream().map(ReplicaId::node).toList();
    if (before.status() == ChunkState.Status.UNCLEAN) {
      chunk
          .actor()
          .getLog()
          .warn(
              "Unclean election: chunk {} of {} continues from {}, and may have lost its last entries",
              info.number(),
              info.domain(),
              inSync);
    } else if (!next.outOfSync().equals(before.outOfSync())) {
      chunk
          .actor()
          .getLog()
          .info("Chunk {} of {} is in sync on {}", info.number(), info.domain(), inSync);
    }
  }

  /** Handles a node's report that its replica is out of date or superfluous. */
  void reconcile(ChunkOwner.Reconcile ask) {
    placement.keepAlive();
    // If reports lead to nothing, the owner stops, and the next one starts afresh. Each one waits
    // longer, because it adds an epoch run to the log.
    if (System.nanoTime() - committedNanos < scaledByOwners(SHORT_IDLE_TIMEOUT).toNanos()) {
      reportedNanos = System.nanoTime();
    }
    if (ownership.mayDrop(ask.replica(), ask.promised())) {
      drop(ask.replica());
    }

    if (ask.mustClose() && isServing()) {
      step(service::seal);
    }
    step(placement::tick);
  }

  /** Starts to serve a request. Puts are allowed only if {@link #admitsPut}. */
  void serve(Request request) {
    markUsed();
    wasReadClosed |= ownership.isClosed() && request instanceof ReplicaReader.Read;
    step(
        () -> {
          if (request instanceof GetChunkInfo ask) {
            ask.replyTo()
                .tell(new GetChunkInfo.Found(ask.request(), Optional.empty(), Optional.of(info)));
          } else if (!service.serve(request)) {
            request.refuse(ReadStatus.NO_SUCH_DOMAIN, chunk.self());
          }
        });
  }

  private int replicaCount() {
    return ownership.replicas().size();
  }

  void replyToCreate(CreateChunk create, boolean isCreator) {
    markUsed();
    CreateReply reply =
        new CreateReply(
            create.request(),
            isCreator ? CreateStatus.CREATED : CreateStatus.EXISTS,
            chunk.self(),
            replicaCount(),
            isCreator ? Optional.empty() : Optional.of(info));
    create.replyTo().tell(reply);
  }

  /**
   * Closes the links. Waiting clients get no reply, because the outcome of their writes is unknown.
   */
  void close() {
    if (hasWorkLeft()) {
      // No replica may know of the unfinished work, so the next owner has to be woken.
      chunk.local().suspect().add(id);
    }
    chunk.local().owned().unpublish(id);
    placement.onMovesFinished();
    stopChildren();
    service.close();
    countUncommitted(0);
  }

  @Override
  protected Link startChild(Claim claim) {
    ChildId child = new ChildId(claim.epoch(), claim.replica(), childIncarnations.getAsLong());
    return new ReplicaLink(child, chunk, services.transport(), placement, claim);
  }

  @Override
  public void drop(ReplicaId replica) {

    ReplicaHost.DropReplica.Remaining remaining =
        new ReplicaHost.DropReplica.Remaining(
            ownership.log(), ownership.holding(ownership.committed()));
    chunk
        .rpc()
        .tell(
            replica.node(),
            ReplicaHost.NAME,
            new ReplicaHost.DropReplica(replica, id, ownership.epoch(), Optional.of(remaining)));
  }

  @Override
  public void onServing() {
    services.totals().takeovers().increment();
    if (!ownership.isSealed()) {
      chunk.loadWindow();
    }
    service.onServing();
    chunk
        .actor()
        .getLog()
        .debug("{} of {} is served, epoch {}", id, info.domain(), ownership.epoch());
  }

  @Override
  public void propose(ChunkState.Change change) {
    proposer.proposeChange(change);
  }

  @Override
  public void publish(OwnedLog log) {
    unpublished = Optional.of(log);
    publishIfReady();
  }

  @Override
  public void committed(long committed, long byAll) {
    progressNanos = System.nanoTime();
    committedNanos = progressNanos;
    service.onCommitted();
    super.committed(committed, byAll);
  }

  @Override
  public void onConfirmed(long round) {
    service.onConfirmed(round);
  }

  /** Returns the epoch that the chunk was lost to, or {@link Epoch#NONE}. */
  Epoch lostTo() {
    return lostTo;
  }

  @Override
  public void onLost(Epoch by) {
    lostTo = by;
    chunk.actor().getLog().debug("{} is owned by epoch {} now, not {}", id, by, ownership.epoch());
  }
}
