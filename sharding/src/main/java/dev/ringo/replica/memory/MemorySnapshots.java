package dev.ringo.replica.memory;

import akka.dispatch.Futures;
import akka.persistence.SelectedSnapshot;
import akka.persistence.SnapshotMetadata;
import akka.persistence.SnapshotSelectionCriteria;
import akka.persistence.snapshot.japi.SnapshotStore;
import java.util.Map;
import java.util.Optional;
import scala.concurrent.Future;

/**
 * The store of the newest snapshot of each table's replica, in memory. Snapshots are kept as
 * objects, which share their bytes with the replica.
 */
public final class MemorySnapshots extends SnapshotStore {

  public static final String ID = "ringo.memory-snapshots";

  private final Map<String, SelectedSnapshot> newest =
      NodeMemory.get(context().system()).snapshots();

  @Override
  public Future<Optional<SelectedSnapshot>> doLoadAsync(
      String persistenceId, SnapshotSelectionCriteria criteria) {
    return Futures.successful(
        Optional.ofNullable(newest.get(persistenceId))
            .filter(snapshot -> matches(snapshot.metadata(), criteria)));
  }

  private static boolean matches(SnapshotMetadata metadata, SnapshotSelectionCriteria criteria) {
    return metadata.sequenceNr() <= criteria.maxSequenceNr()
        && metadata.sequenceNr() >= criteria.minSequenceNr()
        && metadata.timestamp() <= criteria.maxTimestamp()
        && metadata.timestamp() >= criteria.minTimestamp();
  }

  @Override
  public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
    newest.put(metadata.persistenceId(), SelectedSnapshot.create(metadata, snapshot));
    return Futures.successful(null);
  }

  @Override
  public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
    newest.computeIfPresent(
        metadata.persistenceId(),
        (id, stored) -> stored.metadata().sequenceNr() == metadata.sequenceNr() ? null : stored);
    return Futures.successful(null);
  }

  @Override
  public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
    newest.computeIfPresent(
        persistenceId, (id, stored) -> matches(stored.metadata(), criteria) ? null : stored);
    return Futures.successful(null);
  }
}
