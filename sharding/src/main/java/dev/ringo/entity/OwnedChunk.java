package dev.ringo.entity;

import akka.actor.typed.javadsl.ActorContext;
import dev.ringo.entity.CreateChunk.CreateReply;
import dev.ringo.entity.CreateChunk.CreateStatus;
import dev.ringo.monitoring.LoadMeter;
import dev.ringo.replica.OwnerMessage;
import dev.ringo.replica.OwnerMessage.Request;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replica.ReplicaReader;
import dev.ringo.replica.ReplicaReader.ReadStatus;
import dev.ringo.replication.ChildProtocol.ChildId;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.OwnedLog;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaSetAt;
import dev.ringo.replication.Replicators;
import dev.ringo.replication.Takeover;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.StoreId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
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

  /** Number of previous owners of an open chunk at which the idle timeout doubles. */
  private static final int OWNERS_TO_DOUBLE_TIMEOUT = 10;

  /** Maximum idle timeout. Akka's timers are limited to 248 days. */
  private static final Duration MAX_IDLE_TIMEOUT = Duration.ofDays(100);

  /** Maximum number of times that the takeover timeout doubles. */
  private static final int MAX_DOUBLINGS = 3;

  private final ChunkInfo info;
  private final ChunkId id;
  private final Ownership ownership;
  private final ChunkContext chunk;
  private final ReplicaPlacement placement;
  private final ChunkService service;
  private final LongSupplier childIncarnations;
  private final CatalogCheck catalogCheck;

  /** The log that readers get once the {@link #catalogCheck} has passed. */
  private Optional<OwnedLog> unpublished = Optional.empty();

  /** This chunk's share of the uncommitted bytes of all owners on the node. */
  private long uncommitted;

  private final long startedNanos = System.nanoTime();
  private final Duration takeoverTimeout;
  private final long rollbackVersion;

  /** The members at the time of the claim. */
  private final Map<NodeId, ?> members;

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
   * Claims a chunk, with all replicas that were found.
   *
   * @param slowClaims the number of preceding claims that were {@link #wasTooSlow too slow}
   * @param childIncarnations numbers the replica children across all ownerships of the entity
   */
  OwnedChunk(
      ActorContext<OwnerMessage> context,
      Takeover.Claimable found,
      OwnerSettings settings,
      NodeLimits limits,
      int slowClaims,
      LongSupplier childIncarnations) {
    this.childIncarnations = childIncarnations;
    this.info = found.info();
    this.id = info.id();
    this.ownership = new Ownership(found.epoch(), info, found.replicaSet(), this);
    this.chunk = new ChunkContext(context, info, ownership, settings, limits);
    this.rollbackVersion = chunk.view().image().lastRollback();
    this.members = chunk.view().membership().addresses();
    this.catalogCheck = new CatalogCheck(chunk);
    this.placement = new ReplicaPlacement(chunk);
    this.service = info.isTable() ? new OwnedTable(chunk) : new OwnedDomain(chunk);
    // Two entities that compete for a chunk need different timeouts.
    Duration timeout =
        settings.takeoverTimeout().multipliedBy(1L << Math.min(slowClaims, MAX_DOUBLINGS));
    this.takeoverTimeout =
        timeout.plusMillis(ThreadLocalRandom.current().nextLong(timeout.toMillis()));
    ownership.requireGrants(peersOfRolledBack(found.replicaSet().replicas().members()));
    ownership.start(found.others(), found.mayForce());
    step(placement::tick);
  }

  /**
   * Returns the replicas on member nodes if one of those was ever rolled back: a majority with it
   * may lack committed entries. {@link SurveyedNodes#mayElect} accounts for absent nodes.
   */
  private Set<ReplicaId> peersOfRolledBack(List<ReplicaId> replicas) {
    Set<ReplicaId> present = new TreeSet<>();
    boolean hasRolledBack = false;
    for (ReplicaId replica : replicas) {
      StoreId store = new StoreId(replica.node(), replica.store());
      if (chunk.view().membership().contains(store)) {
        present.add(replica);
        hasRolledBack |=
            chunk
                .view()
                .image()
                .find(store)
                .filter(it -> it.history().rolledBackAt() > 0)
                .isPresent();
      }
    }
    return hasRolledBack ? present : Set.of();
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

  /** Whether the claim has to be repeated: a rolled-back replica may have granted it. */
  boolean mayHaveRolledBackGrant() {
    return rollbackVersion != chunk.view().image().lastRollback();
  }

  /** Prepares for a put, and returns whether it can be served now. */
  boolean admitsPut() {
    if (isServing()) {
      step(service::beforePut);
    }
    return isReadyForPuts();
  }

  /** Whether puts can be accepted or refused now, rather than wait. */
  boolean isReadyForPuts() {
    return service.hasContinued() || service.isReadyForPuts();
  }

  /** Whether {@link #serve} may be called, if only to send clients on to the next chunk. */
  boolean acceptsRequests() {
    return (isServing() && catalogCheck.hasPassed()) || service.hasContinued();
  }

  /** Whether the start of the service, or a commit, takes too long, and a new claim may help. */
  boolean isStuck() {
    if (ownership.isSuspended()) {
      // New members may have replicas, and have not reserved the final epoch.
      return !members.equals(chunk.view().membership().addresses());
    }
    return isTimedOut() && !ownership.waitsForCapacity();
  }

  /** Whether the takeover timed out although a majority of the replicas is reachable. */
  boolean wasTooSlow() {
    Set<NodeId> reachable = chunk.view().membership().reachable();
    return ownership.phase() != Ownership.Phase.LOST
        && !isServing()
        && isTimedOut()
        && ownership
                .replicas()
                .reachedByMajority(replica -> reachable.contains(replica.node()) ? 1 : 0)
            > 0;
  }

  private boolean isTimedOut() {
    long now = System.nanoTime();
    if (isServing()) {
      return ownership.uncommittedBytes() > 0
          && now - progressNanos > chunk.settings().stalledAfter().toNanos();
    }
    boolean isReading = ownership.phase() == Ownership.Phase.SERVING;
    long since = isReading ? chunk.deduplication().waitingSinceNanos() : startedNanos;
    return now - since > takeoverTimeout.toNanos();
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
    return isWaiting() && !awaitsOnlyAbsentNodes();
  }

  /**
   * Whether the owner may stop although replicas are absent. Their nodes find what they have missed
   * when they return, and otherwise the surviving replicas wake an owner to replace them.
   */
  private boolean awaitsOnlyAbsentNodes() {
    return service.hasContinued()
        || (!info.isTable() && !isUrgent() && placement.awaitsOnlyAbsentNodes());
  }

  /** Whether the owner needs frequent ticks, because a client or a commit may depend on them. */
  boolean isUrgent() {
    if (service.hasContinued()) {
      return false;
    }
    return !isServing()
        || ownership.committed() < ownership.log().last()
        || service.isWaiting()
        || placement.awaitsPing();
  }

  /** Continues reconciling after a replica's progress, without waiting for a tick. */
  void advancePlacement() {
    step(placement::advance);
  }

  /** Whether clients wait for the owner, or the owner waits for replicas. */
  boolean isWaiting() {
    return !isServing()
        || ownership.uncommittedBytes() > 0
        || service.isWaiting()
        || !placement.isSettled();
  }

  /** Runs a step of the ownership, and updates the count of uncommitted bytes. */
  void step(Runnable step) {
    if (ownership.uncommittedBytes() == 0) {
      progressNanos = System.nanoTime();
    }
    step.run();
    countUncommitted(ownership.uncommittedBytes());
  }

  private void countUncommitted(long now) {
    chunk.limits().uncommitted().addAndGet(now - uncommitted);
    uncommitted = now;
  }

  /** Advances the rollover of a full chunk as far as possible. */
  void advance() {
    if (isServing()) {
      catalogCheck.advance();
    }
    if (catalogCheck.hasPassed()) {
      unpublished.ifPresent(this::publish);
      unpublished = Optional.empty();
    }
    step(service::advance);
  }

  void tick() {
    service.tick();
    if (ownership.phase() == Ownership.Phase.SERVING) {
      chunk.deduplication().resume(chunk.holders(chunk.deduplication().last()));
    }
    step(placement::tick);
    isParked = awaitsOnlyAbsentNodes();
    if (placement.hasLastingLag() && !chunk.local().behind().contains(id)) {
      // A replica that receives nothing from its owner cannot report its own lag.
      chunk.local().markBehind(id);
    }
  }

  /** Handles a node's report that its replica is out of date or superfluous. */
  void reconcile(ChunkOwner.Reconcile ask) {
    // If reports lead to nothing, the owner stops, and the next one starts afresh. Each one waits
    // longer, because it adds an epoch run to the log.
    if (System.nanoTime() - committedNanos < scaledByOwners(SHORT_IDLE_TIMEOUT).toNanos()) {
      reportedNanos = System.nanoTime();
    }
    if (ownership.mayDrop(ask.replica(), ask.promised(), ask.forced())) {
      drop(ask.replica());
    }
    // The replica may follow another owner.
    if (ask.mustClose() && isServing()) {
      step(service::seal);
    }
    step(placement::tick);
  }

  /** Starts to serve a request. Puts are allowed only if {@link #isReadyForPuts}. */
  void serve(Request request) {
    markUsed();
    wasReadClosed |= ownership.isClosed() && request instanceof ReplicaReader.Read;
    step(
        () -> {
          if (request instanceof CreateChunk create) {
            replyToCreate(create);
          } else if (request instanceof GetTableInfo ask) {
            ask.replyTo()
                .tell(
                    new GetTableInfo.TableFound(
                        ask.request(), Optional.empty(), Optional.of(info)));
          } else if (!service.serve(request)) {
            request.refuse(ReadStatus.NO_SUCH_DOMAIN, chunk.self());
          }
        });
  }

  private int replicaCount() {
    return ownership.replicas().members().size();
  }

  private void replyToCreate(CreateChunk create) {
    boolean same = create.info().creation() == info.creation();
    CreateReply reply =
        new CreateReply(
            create.request(),
            same ? CreateStatus.CREATED : CreateStatus.EXISTS,
            chunk.self(),
            replicaCount(),
            same ? Optional.empty() : Optional.of(info));
    create.replyTo().tell(reply);
  }

  /**
   * Closes the links. Waiting clients get no reply, because the outcome of their writes is unknown.
   */
  void close() {
    if (placement.hasLaggingReplica()) {
      chunk.local().markBehind(id);
    } else if (hasWorkLeft() && chunk.local().replicaOf(id).isPresent()) {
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
    return new ReplicaLink(child, chunk, placement, claim);
  }

  @Override
  public void drop(ReplicaId replica) {

    ReplicaHost.DropReplica.Remaining remaining =
        new ReplicaHost.DropReplica.Remaining(
            ownership.log(), ownership.holding(ownership.committed()));
    chunk
        .view()
        .tell(
            replica.node(),
            ReplicaHost.NAME,
            new ReplicaHost.DropReplica(replica, id, ownership.epoch(), Optional.of(remaining)));
  }

  @Override
  public void onServing() {
    LoadMeter.get(chunk.actor().getSystem()).totals().takeovers().increment();
    if (!ownership.isSealed()) {
      chunk.loadWindow();
    }
    service.onServing();
    chunk
        .actor()
        .getLog()
        .debug("{} of {} is served, epoch {}", id, info.domain(), ownership.epoch());
    ReplicaSetAt replicaSet = ownership.replicaSetAt();
    if (replicaSet.forced().equals(replicaSet.position())) {
      chunk
          .actor()
          .getLog()
          .warn(
              "Forced recovery of chunk {} of {} ({}) from the {} remaining replicas: a"
                  + " majority was lost",
              info.number(),
              info.domain(),
              id,
              replicaCount());
    }
  }

  @Override
  public void publish(OwnedLog log) {
    if (catalogCheck.hasPassed()) {
      chunk.local().owned().publish(id, log);
    } else {
      unpublished = Optional.of(log);
    }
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
