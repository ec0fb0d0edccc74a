package dev.ringo.entity;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import dev.ringo.cluster.Members;
import dev.ringo.job.Jobs;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.image.ClusterRecord;
import dev.ringo.metadata.log.ProposalOutcome;
import dev.ringo.metadata.view.Announcements;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decommissions a node: it announces that it is leaving, serves until other nodes have its
 * replicas, and only then leaves the cluster. A requested {@link #leave} stops the node only when
 * that is complete, and is abandoned if it stalls. Any other shutdown cannot be refused, so its
 * hand-over has a timeout. A node that will return keeps its replicas, and hands over only
 * leadership and ownership.
 */
public final class HandOver {

  private static final Logger LOG = LoggerFactory.getLogger(HandOver.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

  /**
   * Time for a watcher to see that no replica is left. A closed gateway alone could also mean a
   * timeout or a crash.
   */
  private static final Duration WATCHER_GRACE = Duration.ofSeconds(4);

  private static final Duration VOTE_TIMEOUT = Duration.ofSeconds(15);

  /** The time in which the coordinator moves another shard, if one is left. */
  private static final Duration SHARD_MOVE_INTERVAL = Duration.ofMillis(500);

  /** A node that will return stops after this time without progress. */
  private static final Duration STEP_DOWN_PATIENCE = Duration.ofSeconds(3);

  private static final int MAX_NAMED = 5;
  private static final String PHASE = CoordinatedShutdown.PhaseBeforeServiceUnbind();

  private final ActorSystem<?> system;
  private final MetadataLog log;
  private final Announcements announcements;
  private final ClusterView view;
  private final LocalReplicaInventory local;
  private final Duration timeout;
  private final Duration stallTimeout;

  /** Whether a client has polled the progress, and may be waiting for completion. */
  private volatile boolean isWatched;

  public HandOver(
      ActorSystem<?> system,
      MetadataLog log,
      Announcements announcements,
      ClusterView view,
      LocalReplicaInventory local) {
    this.system = system;
    this.log = log;
    this.announcements = announcements;
    this.view = view;
    this.local = local;
    this.timeout = system.settings().config().getDuration("ringo.leave.timeout");
    this.stallTimeout = system.settings().config().getDuration("ringo.leave.stall-timeout");
  }

  /**
   * Makes the hand-over the first phase of the system's coordinated shutdown.
   *
   * @throws ConfigException if {@code ringo.leave.timeout} does not fit into the shutdown's phase
   */
  public void install() {
    Config config = system.settings().config();
    String phase = "akka.coordinated-shutdown.phases." + PHASE + ".timeout";

    if (config.getDuration(phase).compareTo(timeout) <= 0) {
      throw new ConfigException.BadValue(
          config.getValue(phase).origin(),
          phase,
          "must be longer than ringo.leave.timeout, which is " + timeout.toSeconds() + " s");
    }
    CoordinatedShutdown.get(system).addTask(PHASE, "hand-over-replicas", this::begin);
  }

  /**
   * Moves all replicas to other nodes, and then shuts the actor system down. Returns at once. If no
   * node is left to take them, a node on disk stops, and one in memory waits for a node to join.
   * The node returns to the ring if it hands nothing over for {@code ringo.leave.stall-timeout}.
   */
  public synchronized void leave() {
    if (!announcements.isLeaving()) {
      announcements.leave();
      Jobs.daemon("ringo-leave", this::stopWhenHandedOver).start();
    }
  }

  private void stopWhenHandedOver() {
    BooleanSupplier mustStop = () -> isStopping() || (isLastNode() && !view.isInMemory());
    if (!awaitHandOver(stalled -> mustStop.getAsBoolean() || stalled.compareTo(stallTimeout) > 0)
        && !mustStop.getAsBoolean()) {
      abandon();
    } else if (!isStopping()) {
      CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.clusterLeavingReason());
    }
  }

  private synchronized void abandon() {
    if (!isStopping()) {
      LOG.warn(
          "This node stays in the cluster: it has handed over nothing for {} s (ringo.leave.stall-timeout), and was waiting for {}",
          stallTimeout.toSeconds(),
          waitingFor());
      announcements.stay();
    }
  }

  private boolean isStopping() {
    return system.whenTerminated().isCompleted()
        || CoordinatedShutdown.get(system).getShutdownReason().isPresent();
  }

  private boolean isLastNode() {
    return view.membership().ring().isEmpty();
  }

  /**
   * Waits until other nodes have all replicas and unregisters this store, unless it must give up.
   *
   * @param mustGiveUp gets the time without progress, as of the last report
   * @return whether the hand-over is complete
   */
  private boolean awaitHandOver(Predicate<Duration> mustGiveUp) {
    long reported = System.nanoTime();
    long progressed = reported;
    int fewest = chunks().size();
    while (hasChunks()) {
      if (mustGiveUp.test(Duration.ofNanos(reported - progressed))) {
        return false;
      }
      if (System.nanoTime() - reported > REPORT_INTERVAL.toNanos()) {
        reported = System.nanoTime();
        int remaining = chunks().size();
        if (remaining < fewest) {
          fewest = remaining;
          progressed = reported;
        }
        LOG.info("Leaving: {} chunks are to be handed over: {}", remaining, waitingFor());
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    unregister();
    return true;
  }

  /** Hands the vote over too. If that fails, the others report this node as missing. */
  private void unregister() {
    long started = System.nanoTime();
    while (!isLastNode()
        && !log.isInMinority()
        && System.nanoTime() - started < VOTE_TIMEOUT.toNanos()
        && !log.leave().toCompletableFuture().join()) {
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  private synchronized CompletionStage<Done> begin() {
    // The others have continued without a downed node, and take over nothing from it.
    boolean isDowned = isReason(CoordinatedShutdown.clusterDowningReason());
    boolean willRejoin =
        !isReason(CoordinatedShutdown.clusterLeavingReason())
            && !system.settings().config().getBoolean("ringo.leave.hand-over-on-shutdown");
    if (isDowned || !Cluster.get(system).selfMember().status().equals(MemberStatus.up())) {
      return CompletableFuture.completedFuture(Done.done());
    }
    if (!willRejoin) {
      announcements.leave();
    }
    return CompletableFuture.supplyAsync(
        willRejoin ? this::stepDown : this::handOver,
        work -> Jobs.daemon("ringo-hand-over", work).start());
  }

  /** Has the metadata log demote this store, and waits until it neither leads nor owns. */
  private Done stepDown() {
    long uid = Members.uidOf(Cluster.get(system).selfMember());
    if (!hasSuccessor()
        || log.status().isEmpty()
        || log.propose(new ClusterRecord.BeginShutdown(uid), STEP_DOWN_PATIENCE)
                .toCompletableFuture()
                .join()
            != ProposalOutcome.APPLIED) {
      return Done.done();
    }
    for (long started = System.nanoTime();
        hasSuccessor();
        LockSupport.parkNanos(POLL_INTERVAL.toNanos())) {
      long now = System.nanoTime();
      long idle = Math.min(now - started, now - announcements.shardLeftNanos());
      boolean isNeeded =
          !local.owned().chunks().isEmpty()
              || log.status()
                  .filter(it -> it.voters().voters().size() > 1)
                  .flatMap(it -> view.image().find(it.leader()))
                  .filter(it -> it.location().uid() == uid)
                  .isPresent();
      if (idle > (isNeeded ? STEP_DOWN_PATIENCE : SHARD_MOVE_INTERVAL).toNanos()
          || now - started > timeout.toNanos() / 2) {
        break;
      }
    }
    return Done.done();
  }

  private boolean hasSuccessor() {
    return view.membership().ring().nodes().stream()
        .anyMatch(
            it -> view.membership().isResponsive(it) && !view.ownNode().equals(Optional.of(it)));
  }

  private boolean isReason(CoordinatedShutdown.Reason reason) {
    return CoordinatedShutdown.get(system).getShutdownReason().filter(reason::equals).isPresent();
  }

  /** Waits until other nodes have all replicas, or the timeout expires. */
  private Done handOver() {
    long started = System.nanoTime();
    awaitHandOver(stalled -> isLastNode() || System.nanoTime() - started > timeout.toNanos());
    if (hasChunks() && !isLastNode()) {
      LOG.warn(
          "Leaving without having handed over {} chunks within {} s (ringo.leave.timeout): {}",
          chunks().size(),
          timeout.toSeconds(),
          waitingFor());
      if (view.isInMemory() && view.image().stores().size() == 2) {
        // It may be the only voter, and cannot return.
        unregister();
      }
    } else if (isWatched && isReason(CoordinatedShutdown.clusterLeavingReason())) {
      LockSupport.parkNanos(WATCHER_GRACE.toNanos());
    }
    return Done.done();
  }

  /** Reports to a watcher how many chunks remain to be handed over. */
  public int reportReplicas() {
    int replicas = chunks().size();
    if (replicas > 0) {
      isWatched = true;
    }
    return replicas;
  }

  private boolean hasChunks() {
    return !local.after(Optional.empty()).isEmpty() || !chunks().isEmpty();
  }

  /** Returns the chunks that this node has a replica of, readable or not, or owns. */
  private Set<ChunkId> chunks() {
    Set<ChunkId> chunks = new TreeSet<>(local.owned().chunks());
    local.after(Optional.empty()).forEach(replica -> chunks.add(replica.info().id()));
    chunks.addAll(local.health().unread(chunk -> local.replicaOf(chunk).isPresent()));
    return chunks;
  }

  /** Returns the names of some chunks that are to be handed over, or what prevents that. */
  public List<String> waitingFor() {
    if (isLastNode() && hasChunks()) {
      return List.of("another node to join, because no node is left to take the replicas");
    }
    return chunks().stream()
        .limit(MAX_NAMED)
        .map(
            chunk ->
                local
                    .replicaOf(chunk)
                    .map(HandOver::name)
                    .orElse("the owner or an unread replica of " + chunk))
        .toList();
  }

  private static String name(PublishedReplica replica) {
    ChunkId chunk = replica.info().id();
    return "chunk "
        + replica.info().number()
        + " of "
        + replica.info().domain()
        + " ("
        + chunk
        + ")";
  }
}
