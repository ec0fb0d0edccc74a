package dev.ringo.metadata.log;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.metadata.image.ClusterImage;
import dev.ringo.metadata.image.ClusterRecord;
import dev.ringo.metadata.image.StoreLocation;
import dev.ringo.metadata.image.StoreRegistration;
import dev.ringo.metadata.image.VoterId;
import dev.ringo.metadata.image.VoterProgress;
import dev.ringo.ring.StoreId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Keeps a store's own registration up to date, with one record in flight. */
final class Registrar {

  private static final long TIMEOUT_MILLIS = 10_000;

  /** The interval of checkpoints while the members do not change. A longer rollback is detected. */
  private static final long CHECKPOINT_MILLIS = 10 * 60_000;

  private final LogHost host;
  private final StoreId store;
  private final StoreLocation location;
  private CompletableFuture<ProposalOutcome> inFlight = completedFuture(ProposalOutcome.APPLIED);
  private boolean isLeaving;
  private boolean isInvited;
  private long checkpointMillis;

  /** The voter id with which this process was seen registered. */
  private Optional<VoterId> registered = Optional.empty();

  Registrar(LogHost host, StoreId store, StoreLocation location) {
    this.host = host;
    this.store = store;
    this.location = location;
  }

  StoreId store() {
    return store;
  }

  int maxFormatVersion() {
    return location.maxFormatVersion();
  }

  void invite() {
    isInvited = true;
  }

  void leave() {
    isLeaving = true;
  }

  boolean hasLeft(ClusterImage image) {
    return isLeaving && inFlight.isDone() && image.find(store).isEmpty();
  }

  /**
   * Once registered, a process yields to a later one of its node, so that two clones do not take
   * turns.
   */
  void advance(LocalCopy copy, VoterProgress voter, PendingRequests requests, long now) {
    ClusterImage cluster = copy.current().cluster();
    Optional<StoreRegistration> ofNode = cluster.find(store.node());
    Optional<VoterId> own =
        ofNode
            .map(StoreRegistration::voter)
            .filter(it -> it.process() == voter.process())
            .map(VoterProgress::id);
    if (registered.isEmpty()) {
      checkpointMillis = now;
    }
    registered = own.or(() -> registered);
    if (inFlight.isDone()) {
      next(copy, voter, now)
          .ifPresent(record -> inFlight = requests.propose(record, now + TIMEOUT_MILLIS));
    }
  }

  private Optional<ClusterRecord> next(LocalCopy copy, VoterProgress voter, long now) {
    ClusterImage cluster = copy.current().cluster();
    long offset = copy.current().position().offset();
    if (isLeaving) {
      return cluster.find(store).map(any -> new ClusterRecord.UnregisterStore(store, offset));
    } else if (cluster.find(store.node()).isEmpty()
        || !registered.equals(Optional.of(voter.id()))) {
      return isInvited || !voter.isUnused() || cluster.find(store).isPresent()
          ? Optional.of(
              new ClusterRecord.RegisterStore(store, location, voter, host.disk(), offset))
          : Optional.empty();
    }
    return cluster
        .findProcess(location.uid())
        .filter(own -> !location.isInMemory() && !own.isRetired())
        .flatMap(own -> checkpoint(own.history().checkpoint(), copy.current(), now));
  }

  /**
   * Records a saved checkpoint, or saves one. Waits for a heartbeat's time, so that a burst of
   * changes costs few.
   */
  private Optional<ClusterRecord> checkpoint(long recorded, MetadataSnapshot current, long now) {
    long interval =
        recorded < current.cluster().version() ? LogSettings.HEARTBEAT_MILLIS : CHECKPOINT_MILLIS;
    if (now - checkpointMillis >= interval) {
      checkpointMillis = now;
      host.saveCheckpoint(Math.max(recorded, current.position().offset()));
    }
    return host.disk()
        .checkpoint()
        .filter(saved -> saved > recorded)
        .map(saved -> new ClusterRecord.Checkpoint(location.uid(), saved));
  }
}
