package dev.ringo.metadata.log;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.membership.StoreId;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.MetadataRecord;
import dev.ringo.metadata.image.StoreLocation;
import dev.ringo.metadata.image.StoreRegistration;
import dev.ringo.metadata.image.VoterId;
import dev.ringo.metadata.image.VoterProgress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Keeps a store's own registration up to date, with one record in flight. */
final class Registrar {

  private static final long TIMEOUT_MILLIS = 10_000;

  private final StoreId store;
  private final StoreLocation location;
  private CompletableFuture<ProposalOutcome> inFlight = completedFuture(ProposalOutcome.APPLIED);
  private boolean isLeaving;

  /** The voter id with which this process was seen registered. */
  private Optional<VoterId> registered = Optional.empty();

  Registrar(StoreId store, StoreLocation location) {
    this.store = store;
    this.location = location;
  }

  StoreId store() {
    return store;
  }

  void leave() {
    isLeaving = true;
  }

  boolean hasLeft(MetadataImage image) {
    return isLeaving && inFlight.isDone() && image.find(store).isEmpty();
  }

  /**
   * Once registered, a process yields to a later one of its node, so that two clones do not take
   * turns.
   */
  void advance(MetadataSnapshot current, VoterProgress voter, PendingRequests requests, long now) {
    Optional<StoreRegistration> ofNode =
        current.image().stores().stream()
            .filter(it -> it.store().node().equals(store.node()))
            .findAny();
    Optional<VoterId> own =
        ofNode
            .map(StoreRegistration::voter)
            .filter(it -> it.process() == voter.process())
            .map(VoterProgress::id);
    registered = own.or(() -> registered);
    long offset = current.position().offset();
    if (!inFlight.isDone()) {
      return;
    }
    if (isLeaving && current.image().find(store).isPresent()) {
      inFlight =
          requests.propose(new MetadataRecord.UnregisterStore(store, offset), now + TIMEOUT_MILLIS);
    } else if (!isLeaving && (ofNode.isEmpty() || !registered.equals(Optional.of(voter.id())))) {
      inFlight =
          requests.propose(
              new MetadataRecord.RegisterStore(store, location, voter, offset),
              now + TIMEOUT_MILLIS);
    }
  }
}
