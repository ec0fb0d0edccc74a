package dev.ringo.entity;

import akka.actor.NotInfluenceReceiveTimeout;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import dev.ringo.metadata.Catalog;
import dev.ringo.replica.read.OwnerMessage;
import dev.ringo.replica.read.OwnerMessage.Request;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replication.ChildProtocol;
import dev.ringo.replication.ChildProtocol.ChildId;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.Takeover;
import dev.ringo.ring.ChunkId;
import dev.ringo.rpc.ControlMessage;
import java.time.Duration;
import java.util.Optional;

/**
 * The sharded entity that owns one chunk. It orders the chunk's appends, sends them to one {@link
 * ReplicaChild} per replica, and acknowledges a write when all in-sync replicas have persisted it.
 *
 * <pre>
 *   IDLE ──a request──> TAKING OVER ──the metadata log has its epoch──> OWNING
 *     ^──no such chunk──┘   ^──────lost the chunk, or resigned──────────┘
 * </pre>
 *
 * Requests that arrive before the chunk is served are held in a bounded queue with a timeout.
 */
public final class ChunkOwner extends AbstractBehavior<OwnerMessage> {

  /** Minimum backoff between claims that fail immediately. */
  private static final Duration CLAIM_BACKOFF = Duration.ofMillis(500);

  private static final Duration TICK = Duration.ofMillis(100);

  /** The tick of an owner that waits only for a copy, a permit or an absent node. */
  private static final Duration SLOW_TICK = Duration.ofSeconds(1);

  public static final EntityTypeKey<OwnerMessage> TYPE_KEY =
      EntityTypeKey.create(OwnerMessage.class, "domain");

  /**
   * A node's report that the chunk's replicas need reconciling, or that its own replica is in no
   * replica set.
   *
   * @param replica the replica on the reporting node, which follows {@code promised}
   * @param mustClose whether the chunk must be closed even if it is not full
   */
  public record Reconcile(ChunkId chunk, ReplicaId replica, Epoch promised, boolean mustClose)
      implements OwnerMessage.ForChunk, ControlMessage, NotInfluenceReceiveTimeout {}

  /**
   * A reply to a request of the ownership, wrapped in its handler. The handler ignores replies to
   * an earlier ownership.
   */
  record Callback(Runnable step) implements OwnerMessage {}

  /** A report from a replica child. Reports do not keep an idle entity from passivating. */
  record ChildReport(ChildId sender, ChildProtocol.Report report)
      implements OwnerMessage, NotInfluenceReceiveTimeout {}

  /** A replica child has terminated without being stopped by this entity. */
  record ChildTerminated(ChildId child) implements OwnerMessage {}

  /** A request after the sync of the catalog that it needs. */
  private record LookedUp(Request request, boolean isSynced) implements OwnerMessage {}

  enum Tick implements OwnerMessage, NotInfluenceReceiveTimeout {
    INSTANCE
  }

  enum Idle implements OwnerMessage {
    INSTANCE
  }

  /** The {@link OwnerBudget} needs the memory of this entity. */
  enum Evict implements OwnerMessage, NotInfluenceReceiveTimeout {
    INSTANCE
  }

  /** Stops the entity. The replicas are unaffected. */
  public enum Stop implements OwnerMessage {
    INSTANCE
  }

  private final OwnerServices services;
  private final OwnerSettings settings;
  private final ActorRef<ClusterSharding.ShardCommand> shard;
  private final Catalog catalog;
  private final ChunkProposer proposer;
  private final Takeover takeover;
  private final WaitingRequests waiting;
  private final NodeLimits limits;
  private final TimerScheduler<OwnerMessage> timers;

  /** The current ownership; null while there is none. */
  private OwnedChunk owned;

  /** Whether this entity has claimed the chunk before it had ever served, and has not lost it. */
  private boolean isFirstOwner;

  /** The first create of a table that this entity has served as its first owner. */
  private Optional<CreateChunk> tableCreator = Optional.empty();

  /** The number of requests that wait for a sync of the catalog. */
  private int syncing;

  /** The idle time after which this entity is passivated. */
  private Duration idleTimeout;

  /** Number of consecutive claims that timed out. */
  private int slowClaims;

  private long childrenStarted;

  /** The interval of the timer; zero while it is stopped. */
  private Duration tickInterval = Duration.ZERO;

  private ChunkOwner(
      OwnerServices services,
      ActorContext<OwnerMessage> context,
      TimerScheduler<OwnerMessage> timers,
      ChunkId chunk,
      ActorRef<ClusterSharding.ShardCommand> shard,
      OwnerSettings settings,
      NodeLimits limits) {
    super(context);
    this.services = services;
    context.setLoggerName(ChunkOwner.class);
    this.timers = timers;
    this.limits = limits;
    this.settings = settings;
    this.shard = shard;
    this.catalog = services.catalog();
    this.proposer =
        new ChunkProposer(services.log(), services.view(), services.catalog(), context, chunk);
    this.takeover = new Takeover(proposer, CLAIM_BACKOFF.toNanos());
    this.waiting = new WaitingRequests(chunk, services.view(), catalog, settings);
    passivateAfter(settings.idleAfter());
  }

  static Behavior<OwnerMessage> create(
      OwnerServices services,
      ChunkId chunk,
      ActorRef<ClusterSharding.ShardCommand> shard,
      OwnerSettings settings,
      NodeLimits limits) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new ChunkOwner(services, context, timers, chunk, shard, settings, limits)));
  }

  @Override
  public Receive<OwnerMessage> createReceive() {
    return newReceiveBuilder()
        .onMessage(ChildReport.class, this::onChildReport)
        .onMessage(Request.class, this::onRequest)
        .onMessage(Reconcile.class, this::onReconcile)
        .onMessage(PrepareChunk.class, this::onPrepare)
        .onMessage(PrepareChunk.CreateNext.class, this::onCreateNext)
        .onMessage(LookedUp.class, this::onLookedUp)
        .onMessage(Callback.class, this::onCallback)
        .onMessage(ChildTerminated.class, this::onChildTerminated)
        .onMessageEquals(Tick.INSTANCE, this::onTick)
        .onMessageEquals(Idle.INSTANCE, this::onIdle)
        .onMessageEquals(Evict.INSTANCE, this::onEvict)
        .onMessageEquals(Stop.INSTANCE, this::onStop)
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<OwnerMessage> onRequest(Request request) {
    closeIfObsolete();
    if (request instanceof CreateChunk
        || request instanceof EnforceFence
        || (owned == null && proposer.state().isEmpty())) {
      syncing++;
      getContext()
          .pipeToSelf(
              catalog.sync(),
              (isSynced, failure) -> new LookedUp(request, failure == null && isSynced));
    } else if (owned != null && owned.acceptsRequests()) {
      serve(request);
    } else {
      enqueue(request);
    }
    startTimer();
    return this;
  }

  private Behavior<OwnerMessage> onReconcile(Reconcile request) {
    closeIfObsolete();
    if (owned != null && owned.isServing()) {
      owned.reconcile(request);
    }
    if (owned == null || !owned.isServing()) {
      waiting.requestReconcile();
    }
    if (owned != null) {
      advance();
    } else {
      proposer.proposeAdoption(request.replica());
      takeOver();
    }
    startTimer();
    return this;
  }

  private Behavior<OwnerMessage> onPrepare(PrepareChunk request) {
    request.replyTo().tell(new PrepareChunk.PrepareReply(request.request()));
    return this;
  }

  private Behavior<OwnerMessage> onCreateNext(PrepareChunk.CreateNext request) {
    if (!request.keys().mayHaveKeys() || limits.hasCapacityForKeys(settings)) {
      limits.earlierKeys().before(request.create().info(), request.keys());
    }
    return onRequest(request.create());
  }

  private Behavior<OwnerMessage> onLookedUp(LookedUp message) {
    syncing--;
    closeIfObsolete();
    if (!message.isSynced()) {
      waiting.refuse(message.request());
    } else if (owned != null && owned.acceptsRequests()) {
      serve(message.request());
    } else {
      enqueue(message.request());
    }
    startTimer();
    return this;
  }

  private void enqueue(Request request) {
    if (waiting.add(request) && owned == null) {
      takeOver();
    }
  }

  /**
   * Takes the next step towards an ownership, or refuses the waiting requests if there can be none.
   */
  private void takeOver() {
    Optional<ChunkState> state = proposer.state();
    if (state.isEmpty()) {
      waiting.creation().ifPresentOrElse(takeover::create, () -> giveUp(waiting.reasonOfAbsence()));
    } else if (!takeover.isPossible(state.get())) {
      giveUp(ReadStatus.NO_REPLICA);
    } else if (takeover.claim(state.get())) {
      isFirstOwner |= state.get().status() == ChunkState.Status.NEW;
      owned =
          new OwnedChunk(
              services,
              getContext(),
              state.get(),
              proposer,
              settings,
              limits,
              slowClaims,
              () -> ++childrenStarted);
    }
  }

  /** Stops, because clients may ask for any number of names that do not exist. */
  private void giveUp(ReadStatus reason) {
    waiting.refuseAll(reason);
    if (syncing == 0) {
      passivate();
    }
  }

  /** Starts the timer, which stops when nothing is left to do: most chunks are idle. */
  private void startTimer() {
    tickEvery(TICK);
  }

  private void tickEvery(Duration interval) {
    if (interval.equals(tickInterval)) {
      return;
    }
    tickInterval = interval;
    if (interval.isZero()) {
      timers.cancel(Tick.INSTANCE);
    } else {
      timers.startTimerWithFixedDelay(Tick.INSTANCE, interval);
    }
  }

  private Duration neededTickInterval() {
    if (owned == null) {
      return waiting.needsChunk() ? TICK : Duration.ZERO;
    } else if (waiting.hasRequests() || owned.isUrgent()) {
      return TICK;
    }
    return owned.isWaiting() ? SLOW_TICK : Duration.ZERO;
  }

  private void serve(Request request) {
    if (!owned.acceptsRequests()
        || !(WaitingRequests.isWrite(request) ? owned.admitsPut() : owned.admitsRead())) {
      enqueue(request);
    } else if (request instanceof CreateChunk create) {
      owned.replyToCreate(create, isCreator(create));
    } else {
      owned.serve(request);
    }
  }

  /**
   * Whether a create, or its retry, is the one that has created the chunk. All creators of a table
   * with the same options have the same creation id, so the first that reaches partition 0 counts.
   */
  private boolean isCreator(CreateChunk create) {
    ChunkInfo info = owned.info();
    if (create.info().creation() != info.creation()) {
      return false;
    } else if (!info.isTable() || info.number() > 0) {
      return true;
    } else if (isFirstOwner && tableCreator.isEmpty()) {
      tableCreator = Optional.of(create);
    }
    return tableCreator.equals(Optional.of(create));
  }

  private Behavior<OwnerMessage> onChildReport(ChildReport message) {
    if (owned != null) {
      owned.step(() -> owned.onChildReport(message.sender(), message.report()));

      advance();
      if (!tickInterval.equals(SLOW_TICK) || owned == null || owned.isUrgent()) {
        startTimer();
      }
    }
    return this;
  }

  /** Recovers from a child's failure by claiming a new epoch, which replaces all children. */
  private Behavior<OwnerMessage> onChildTerminated(ChildTerminated message) {
    if (owned != null && owned.onChildFailed(message.child())) {
      getContext()
          .getLog()
          .warn(
              "Child {} of chunk {} terminated unexpectedly; claiming a new epoch",
              ReplicaChild.actorName(message.child()),
              owned.info().id());
      waiting.requestReconcile();
      stepDown();
      startTimer();
    }
    return this;
  }

  private Behavior<OwnerMessage> onCallback(Callback message) {
    if (owned != null) {
      owned.step(message.step());
      advance();
    }
    startTimer();
    return this;
  }

  private void advance() {
    if (mustStepDown()) {
      stepDown();
    } else if (owned.offlineReason().isPresent()) {
      owned.offlineReason().ifPresent(waiting::refuseAll);
      passivateAfter(owned.idleTimeout());
    } else if (owned.isServing()) {
      owned.advance();
      passivateAfter(owned.idleTimeout());
      if (waiting.hasRequests() && owned.acceptsRequests()) {

        waiting.serve(waiting.hasWrites() && owned.admitsPut(), owned.admitsRead(), this::serve);
      }
    }
  }

  private void passivateAfter(Duration idle) {
    if (!idle.equals(idleTimeout)) {
      idleTimeout = idle;
      getContext().setReceiveTimeout(idle, Idle.INSTANCE);
    }
  }

  private boolean mustStepDown() {
    return owned.ownership().phase() == Ownership.Phase.LOST;
  }

  /**
   * Ends the ownership: another owner claimed the chunk, or this one cannot continue its log.
   * Waiting requests are retried or time out.
   */
  private void stepDown() {
    slowClaims = owned.wasTooSlow() ? slowClaims + 1 : 0;
    owned.close();
    isFirstOwner &= owned.lostTo().equals(Epoch.NONE);
    takeover.claimAbove(owned.lostTo());
    owned = null;
    if (waiting.needsChunk()) {
      takeOver();
    }
  }

  private void closeIfObsolete() {
    if (owned != null && catalog.isRemoved(owned.info())) {
      owned.close();
      owned = null;
      waiting.refuseAll(ReadStatus.NO_SUCH_DOMAIN);
    }
  }

  private Behavior<OwnerMessage> onTick() {
    closeIfObsolete();
    waiting.refuseTimedOut();
    if (owned != null) {
      owned.tick();
      takeover.passOverSilentNodes(owned.ownership());
      if (mustStepDown() || owned.isStuck()) {
        stepDown();
      } else {
        advance();
      }
    } else if (waiting.needsChunk()) {
      takeOver();
    }
    tickEvery(neededTickInterval());
    return this;
  }

  private Behavior<OwnerMessage> onIdle() {
    boolean isClaiming = owned == null || owned.ownership().phase() == Ownership.Phase.CLAIMING;
    if (isClaiming ? !waiting.needsChunk() : owned.isIdle()) {
      passivate();
    } else {
      // Releases expired idempotency keys.
      startTimer();
    }
    return this;
  }

  private Behavior<OwnerMessage> onEvict() {
    if (owned != null && owned.prepareEviction() && !waiting.hasRequests()) {
      passivate();
    } else {
      // The next tick counts as a use.
      startTimer();
    }
    return this;
  }

  private void passivate() {
    shard.tell(new ClusterSharding.Passivate<>(getContext().getSelf()));
  }

  private Behavior<OwnerMessage> onPostStop() {
    if (owned != null) {
      owned.close();
    }
    return this;
  }

  /** Refuses waiting requests, so that their clients ask the next owner immediately. */
  private Behavior<OwnerMessage> onStop() {
    waiting.refuseAll(ReadStatus.UNAVAILABLE);
    return Behaviors.stopped();
  }
}
