package dev.ringo.replica.store;

import akka.actor.typed.ActorSystem;
import dev.ringo.job.Jobs;
import dev.ringo.journal.EntryFile;
import dev.ringo.journal.FileJournal;
import dev.ringo.journal.FileSnapshots;
import dev.ringo.replica.memory.MemoryJournal;
import dev.ringo.replica.memory.MemorySnapshots;
import dev.ringo.replica.memory.NodeMemory;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.ReplicaLog.Claimed;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.log.EntryStore;
import dev.ringo.storage.log.FileEntries;
import dev.ringo.storage.log.MemoryEntries;
import dev.ringo.storage.log.PersistedEvent;
import dev.ringo.storage.log.SealedIndexStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * The store of a node's replicas. A store that loses its contents gets a new id.
 *
 * @param memory holds the replicas; empty if they are in the journal's directory
 */
public record NodeStore(NodeId node, long id, Optional<NodeMemory> memory) {

  public boolean onDisk() {
    return memory.isEmpty();
  }

  public String journal() {
    return onDisk() ? FileJournal.ID : MemoryJournal.ID;
  }

  public String snapshots() {
    return onDisk() ? "ringo.store.snapshots" : MemoryJournal.NO_SNAPSHOTS;
  }

  /** Returns the snapshot plugin of tables' replicas, which need snapshots even in memory. */
  public String tableSnapshots() {
    return onDisk() ? "ringo.store.table-snapshots" : MemorySnapshots.ID;
  }

  /** Returns the ids that have events, except those of the given passivated replicas. */
  public List<String> persistenceIds(ActorSystem<?> system, Set<ChunkId> passivated) {
    Set<String> skipped =
        passivated.stream().map(ChunkId::directoryName).collect(Collectors.toSet());
    return onDisk()
        ? FileJournal.persistenceIdsExcept(system, skipped)
        : memory.orElseThrow().persistenceIds();
  }

  /**
   * Deletes all events and snapshots of a replica that was dropped and has stopped. What remains
   * must be readable after a crash: a domain's replica loses its index first, as no snapshot is
   * used without it; a table's replica loses its snapshot last, as its events need it.
   */
  public CompletionStage<Void> erase(ActorSystem<?> system, String persistenceId, boolean isTable) {
    if (!onDisk()) {
      memory.orElseThrow().erase(persistenceId);
      return CompletableFuture.completedFuture(null);
    } else if (isTable) {
      return FileJournal.deleteUpTo(system, persistenceId, Long.MAX_VALUE)
          .thenCompose(done -> FileSnapshots.deleteBefore(system, persistenceId, Long.MAX_VALUE));
    }
    return deleteIndex(system, persistenceId)
        .thenCompose(done -> FileSnapshots.deleteBefore(system, persistenceId, Long.MAX_VALUE))
        .thenCompose(done -> FileJournal.deleteUpTo(system, persistenceId, Long.MAX_VALUE));
  }

  /**
   * Makes a stopped replica continue from the readable part of its file. A domain's index and
   * snapshots refer to the lost entries, whereas a table's snapshot has its own.
   *
   * @param state lets the replica take part in the unclean election even if it has lost all its
   *     events
   */
  public CompletionStage<Void> acceptLoss(
      ActorSystem<?> system,
      String persistenceId,
      boolean isTable,
      String quarantine,
      Optional<ChunkState> state) {
    Optional<PersistedEvent> grant = state.flatMap(this::grantIn);
    return isTable
        ? FileJournal.acceptLoss(system, persistenceId, isTable, quarantine, grant)
        : deleteDerivedFiles(system, persistenceId)
            .thenCompose(
                done -> FileJournal.acceptLoss(system, persistenceId, isTable, quarantine, grant));
  }

  private Optional<PersistedEvent> grantIn(ChunkState state) {
    return state.replicas().stream()
        .filter(it -> it.node().equals(node) && it.store() == id)
        .findAny()
        .map(own -> new PersistedEvent(new Claimed(own, state.epoch(), state.info())));
  }

  /** Deletes the index and the snapshots of a domain's replica on disk. */
  public CompletionStage<Void> deleteDerivedFiles(ActorSystem<?> system, String persistenceId) {
    return deleteIndex(system, persistenceId)
        .thenCompose(done -> FileSnapshots.deleteBefore(system, persistenceId, Long.MAX_VALUE));
  }

  /** Deletes what is left of a replica without events. */
  public CompletionStage<Void> deleteEmpty(ActorSystem<?> system, String persistenceId) {

    return onDisk()
        ? deleteIndex(system, persistenceId)
            .thenCompose(done -> FileJournal.deleteEmpty(system, persistenceId))
        : CompletableFuture.completedFuture(null);
  }

  private CompletionStage<Void> deleteIndex(ActorSystem<?> system, String persistenceId) {
    return CompletableFuture.runAsync(
        () -> {
          try (EntryFile data = EntryFile.of(system, persistenceId)) {
            SealedIndexStore.delete(data);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        system.dispatchers().lookup(Jobs.DISPATCHER));
  }

  /** Returns the store of a replica's entries, which the replica has to close. */
  public EntryStore entries(ActorSystem<?> system, String persistenceId) {
    return onDisk() ? new FileEntries(EntryFile.of(system, persistenceId)) : new MemoryEntries();
  }
}
