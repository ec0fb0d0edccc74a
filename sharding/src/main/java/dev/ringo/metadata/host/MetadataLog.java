package dev.ringo.metadata.host;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.Done;
import akka.actor.Address;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import dev.ringo.cluster.Members;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.extension.PermanentActor;
import dev.ringo.metadata.image.ClusterImage;
import dev.ringo.metadata.image.Incarnation;
import dev.ringo.metadata.image.MetadataDelta;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.MetadataRecord;
import dev.ringo.metadata.lease.Leases;
import dev.ringo.metadata.log.MetadataReplica;
import dev.ringo.metadata.log.MetadataSnapshot;
import dev.ringo.metadata.log.ProposalOutcome;
import dev.ringo.metadata.log.QuorumStatus;
import dev.ringo.ring.StoreId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This member's access to the metadata log; see {@code docs/design/metadata.md}. Client members
 * have the whole image too. Stages complete on the default dispatcher. Thread-safe.
 */
public final class MetadataLog implements Extension {
  /** Explains a failure while {@link #isInMinority}. */
  public static final String NO_MAJORITY =
      "this node reaches no majority of the cluster: start the missing nodes, use another node, or"
          + " run 'ringo forget' if they are lost";

  /** Explains why nothing is removed after a recovery. */
  public static final String UNCONFIRMED_RECOVERY =
      "the cluster was recovered from a minority, and may lack recent locks, legal holds and token"
          + " revocations. Repeat them, then run 'ringo confirm-recovery'";

  /** How long a member may rely on its image, from the start of a {@link #sync}. */
  public static final Duration LEASE = Leases.DURATION;

  /** Each renewal takes a round trip to all voters, which is much of a small cluster's CPU time. */
  private static final Duration RENEW_AFTER = Duration.ofMillis(450);

  /** How long the lease is renewed after its last use, so that a lone request need not wait. */
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(MetadataLog.class);
  private static final ExtensionId<MetadataLog> ID = new OnePerSystem<>(MetadataLog::new);
  private static final Duration RENEWAL_TIMEOUT = Duration.ofSeconds(2);

  /** The time for the replica to report a timeout, which it knows the outcome of. */
  private static final Duration OUTCOME_GRACE = Duration.ofMillis(1500);

  /** Bounds the actor's mailbox while its disk hangs. */
  private static final int MAX_QUEUED = 50_000;

  /** The reason for the shutdown of a node that cannot be a member with the data that it has. */
  public record Refused(String reason) implements CoordinatedShutdown.Reason {}

  private final Executor executor;
  private final long uid;
  private final LogActor log;
  private final ActorRef<Object> actor;
  private final Semaphore queued = new Semaphore(MAX_QUEUED);
  private final List<Consumer<MetadataDelta>> listeners = new ArrayList<>();
  private volatile Runnable minorityListener = () -> {};
  private volatile LogState state = LogState.INITIAL;
  private final AtomicLong syncedNanos = new AtomicLong(System.nanoTime() - LEASE.toNanos());
  private volatile long leaderSeenNanos = System.nanoTime();
  private volatile long usedNanos;
  private final AtomicLong leaseTimeouts = new AtomicLong();

  /** Whether a renewal is in flight or scheduled. */
  private final AtomicBoolean isRenewing = new AtomicBoolean();

  private MetadataLog(ActorSystem<?> system) {
    executor = system.executionContext();
    uid = Members.uidOf(akka.cluster.Cluster.get(system).selfMember());
    log = new LogActor(system, this::publish);
    actor =
        PermanentActor.start(
            system,
            log.behavior(),
            LogActor.NAME,
            DispatcherSelector.fromConfig("ringo.metadata.dispatcher"));
    CoordinatedShutdown.get(system)
        .addTask(CoordinatedShutdown.PhaseClusterLeave(), "stop-metadata-log", this::stop);
    system.getWhenTerminated().thenRun(queued::drainPermits);
  }

  /**
   * Returns the log, with its saved image. Throws a {@link dev.ringo.journal.JournalException} if
   * its files cannot be opened.
   */
  public static MetadataLog get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Returns the newest committed image that this member has. See {@link #sync} and {@link
   * #hasLease} for its age.
   */
  public MetadataImage image() {
    return state.snapshot().image();
  }

  /**
   * Completes when the {@link #image} is on this member's disk, or never if that fails. Callbacks
   * must not block.
   */
  public CompletionStage<Void> whenSaved() {
    return log.whenSaved();
  }

  /** Returns the log offset of the {@link #image}. */
  public long offset() {
    return state.snapshot().position().offset();
  }

  /**
   * Whether this member has a copy of the log. Without one, the empty {@link #image} proves
   * nothing.
   */
  public boolean hasImage() {
    return !state.snapshot().incarnation().equals(Incarnation.NONE);
  }

  /**
   * Whether the log has this node as a member of the Akka cluster, and as a voter if it needs one.
   * Another node may stop then.
   */
  public boolean hasJoined() {
    ClusterImage cluster = image().cluster();
    return cluster.hasJoined(uid)
        && !isInMinority()
        && status()
            .filter(
                it ->
                    it.isRunning(cluster.findProcess(uid).orElseThrow().store())
                        && it.hasSettled(cluster))
            .isPresent();
  }

  /** Whether this member has never belonged to a cluster. */
  public boolean isNew() {
    return state.isNew();
  }

  /** Whether there is no leader, and not merely an election. Requests then fail at once. */
  public boolean isInMinority() {
    return state.isInMinority();
  }

  /**
   * Returns the time since this member last had a leader, or since its start; zero unless it {@link
   * #isInMinority}.
   */
  public Duration timeInMinority() {
    return isInMinority() ? Duration.ofNanos(System.nanoTime() - leaderSeenNanos) : Duration.ZERO;
  }

  /** Returns the leader's last report; empty without a leader. */
  public Optional<QuorumStatus> status() {
    return state.status();
  }

  public LogState state() {
    return state;
  }

  /**
   * Calls a listener now, with the change from the empty image, and then for each change, on the
   * log's thread. It must not block.
   */
  public synchronized void subscribe(Consumer<MetadataDelta> listener) {
    listeners.add(listener);
    listener.accept(new MetadataDelta(MetadataImage.EMPTY, image(), Optional.empty()));
  }

  /** Sets the one listener for changes of {@link #isInMinority}. It must not block. */
  public void onMinorityChanged(Runnable listener) {
    minorityListener = listener;
  }

  private synchronized void publish(LogState next, Optional<List<MetadataRecord>> records) {
    MetadataSnapshot before = state.snapshot();
    boolean wasInMinority = isInMinority();
    if (state.status().isPresent()) {
      leaderSeenNanos = System.nanoTime();
    }
    state = next;
    if (wasInMinority != next.isInMinority()) {
      minorityListener.run();
    }
    if (!before.position().equals(next.snapshot().position())) {
      MetadataDelta delta = new MetadataDelta(before.image(), image(), records);
      for (Consumer<MetadataDelta> listener : listeners) {
        try {
          listener.accept(delta);
        } catch (RuntimeException e) {
          LOG.error("A listener of the metadata log has failed", e);
        }
      }
    }
  }

  /**
   * Appends a record at most once. If it is applied or rejected, the listeners have seen that
   * offset. Fails only for a record of more than 64 KiB, with an {@link IllegalArgumentException}.
   */
  public CompletionStage<ProposalOutcome> propose(MetadataRecord record, Duration timeout) {
    return call(replica -> replica.propose(record, timeout), ProposalOutcome.UNAVAILABLE)
        .completeOnTimeout(
            ProposalOutcome.UNKNOWN, timeout.plus(OUTCOME_GRACE).toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Completes with true when the image has all that was committed before this call, or else with
   * false. Writes nothing.
   */
  public CompletionStage<Boolean> sync(Duration timeout) {
    long start = System.nanoTime();
    return call(replica -> replica.sync(timeout), false)
        .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .thenApply(
            isSynced -> {
              if (isSynced) {
                syncedNanos.updateAndGet(last -> start - last > 0 ? start : last);
              }
              return isSynced;
            });
  }

  /**
   * Whether the image has every change whose writer has completed {@link #awaitLeases} (Gray and
   * Cheriton 1989). After a call, the lease is renewed in the background for {@link #KEEP_ALIVE}.
   */
  public boolean hasLease() {
    long now = System.nanoTime();
    usedNanos = now;
    if (!isRenewing.get() && !isInMinority() && isRenewing.compareAndSet(false, true)) {
      renew();
    }
    return now - syncedNanos.get() < LEASE.toNanos();
  }

  /** Renews the lease when that is due. After a failure, only the next use tries again. */
  private void renew() {
    long now = System.nanoTime();
    long dueNanos = syncedNanos.get() + RENEW_AFTER.toNanos() - now;
    if (now - usedNanos > KEEP_ALIVE.toNanos()) {
      isRenewing.set(false);
    } else if (dueNanos > 0) {
      CompletableFuture.delayedExecutor(dueNanos, TimeUnit.NANOSECONDS, Runnable::run)
          .execute(this::renew);
    } else {
      sync(RENEWAL_TIMEOUT)
          .thenAccept(
              isSynced -> {
                if (isSynced) {
                  renew();
                } else {
                  isRenewing.set(false);
                }
              });
    }
  }

  /**
   * Like {@link #sync}, but completes at once while this member {@link #hasLease has its lease}.
   */
  public CompletionStage<Boolean> acquireLease(Duration timeout) {
    return System.nanoTime() - syncedNanos.get() < LEASE.toNanos() && hasLease()
        ? completedFuture(true)
        : sync(timeout);
  }

  /**
   * Waits until every member with a lease has this member's {@link #image}, and its listeners have
   * seen it; see {@link Leases}. If the leader does not confirm that, the wait ends when all leases
   * from before this call have expired.
   */
  public CompletionStage<Void> awaitLeases() {
    long offset = offset();
    CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
    var unused =
        call(replica -> replica.awaitLeases(offset), false)
            .thenAccept(
                isConfirmed -> {
                  if (isConfirmed) {
                    confirmed.complete(true);
                  }
                });
    return confirmed
        .completeOnTimeout(false, Leases.EXPIRY.toMillis(), TimeUnit.MILLISECONDS)
        .thenAcceptAsync(isConfirmed -> leaseTimeouts.addAndGet(isConfirmed ? 0 : 1), executor);
  }

  /** Returns how often {@link #awaitLeases} has had to wait for its timer. */
  public long leaseTimeouts() {
    return leaseTimeouts.get();
  }

  /**
   * Adds addresses at which other nodes of the cluster may run, to those in the log and of Akka's
   * members and seed nodes.
   */
  public void addSeeds(List<Address> seeds) {
    actor.tell(new LogActor.AddSeeds(seeds));
  }

  /** Whether the node at an address has recently reported that it has no log. */
  public boolean isKnownToHaveNoLog(Address node) {
    return state.peersWithoutLog().contains(Members.hostPort(node));
  }

  /** Whether the node at an address has answered recently. With a leader, this member asks few. */
  public boolean hasHeardFrom(Address node) {
    return isKnownToHaveNoLog(node)
        || image().cluster().stores().stream()
            .anyMatch(
                it ->
                    it.location().address().equals(Members.hostPort(node))
                        && state.heardStores().contains(it.store()));
  }

  /** Unregisters this store and hands its vote over. Repeat it until it completes with true. */
  public CompletionStage<Boolean> leave() {
    return call(
            replica -> {
              replica.leave();
              return completedFuture(replica.hasLeft());
            },
            false)
        .completeOnTimeout(false, OUTCOME_GRACE.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** See {@link MetadataReplica#recover}. */
  public CompletionStage<Optional<String>> recover(List<StoreId> lost) {
    Optional<String> busy =
        Optional.of("the metadata log does not respond: check this node's disk");
    return call(replica -> completedFuture(replica.recover(lost)), busy)
        .completeOnTimeout(busy, OUTCOME_GRACE.toMillis(), TimeUnit.MILLISECONDS);
  }

  private CompletionStage<Done> stop() {
    CompletableFuture<Done> done = new CompletableFuture<>();
    actor.tell(new LogActor.Stop(done));
    return done;
  }

  private <T> CompletableFuture<T> call(
      Function<MetadataReplica, CompletionStage<T>> request, T ifBusy) {
    if (!queued.tryAcquire()) {
      return completedFuture(ifBusy);
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    actor.tell(
        new LogActor.Call(
            replica -> {
              queued.release();
              try {
                request
                    .apply(replica)
                    .thenAccept(
                        outcome -> {
                          log.publish();
                          executor.execute(() -> result.complete(outcome));
                        });
              } catch (IllegalArgumentException e) {
                result.completeExceptionally(e);
              }
            }));
    return result;
  }
}
