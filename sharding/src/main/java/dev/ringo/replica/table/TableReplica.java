package dev.ringo.replica.table;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.SnapshotCompleted;
import akka.persistence.typed.SnapshotFailed;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.SignalHandler;
import dev.ringo.journal.FileJournal;
import dev.ringo.journal.FileSnapshots;
import dev.ringo.replica.NodeResources;
import dev.ringo.replica.Replica;
import dev.ringo.replica.Replica.Command;
import dev.ringo.replica.ReplicaActor;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ReplicaLog.Appended;
import dev.ringo.replication.ReplicaLog.Event;
import dev.ringo.ring.ChunkId;
import dev.ringo.storage.log.PersistedEvent;
import dev.ringo.storage.log.TableSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The actor of a replica of a table's partition, whose log is compacted. When its last batches are
 * large compared with its map, it takes a snapshot and deletes its events.
 *
 * <pre>
 *   event persisted ──worth it──> compacted, snapshot ──kept──> events up to there deleted
 * </pre>
 */
public final class TableReplica extends ReplicaActor<TableState> {

  private final TableSettings settings;

  /** Whether the next event needs a snapshot after it. */
  private boolean rewritesSnapshot;

  /**
   * Staggers the snapshots of a partition's replicas, which accept no appends while writing one.
   */
  private int slot;

  private TableReplica(
      ActorContext<Command> context,
      NodeResources node,
      ChunkId chunk,
      TableSettings settings,
      Consumer<Boolean> onUnreadable) {
    super(persistenceIdOf(chunk), context, node, chunk, onUnreadable);
    this.settings = settings;
  }

  /**
   * Creates the replica of a table's partition on this node.
   *
   * @param onUnreadable called when the events cannot be read; receives whether they are damaged
   */
  public static Behavior<Command> create(
      NodeResources node, ChunkId chunk, TableSettings settings, Consumer<Boolean> onUnreadable) {
    return Behaviors.setup(
        context -> new TableReplica(context, node, chunk, settings, onUnreadable));
  }

  public static PersistenceId persistenceIdOf(ChunkId chunk) {
    return PersistenceId.ofUniqueId(ChunkId.TABLE_PREFIX + chunk);
  }

  /** Returns the partition whose replica has a persistence id; empty if no partition has it. */
  public static Optional<ChunkId> chunkOf(String persistenceId) {
    return ChunkId.after(ChunkId.TABLE_PREFIX, persistenceId);
  }

  @Override
  public String snapshotPluginId() {
    return node.store().tableSnapshots();
  }

  @Override
  public boolean shouldSnapshot(TableState state, PersistedEvent event, long sequenceNr) {
    boolean isNeeded = rewritesSnapshot;
    rewritesSnapshot = false;
    return isNeeded || state.shouldSnapshot(slot);
  }

  @Override
  public TableState restore(Object snapshot) {
    return TableState.of((TableSnapshot) snapshot, settings, node.limit());
  }

  @Override
  public TableState emptyState() {
    return new TableState(settings, node.limit());
  }

  @Override
  public CommandHandler<Command, PersistedEvent, TableState> commandHandler() {
    return commands()
        .onCommand(Replica.RewriteSnapshot.class, (state, damaged) -> rewriteSnapshot(state))
        .onCommand(
            Replica.Shrunk.class,
            (state, shrunk) -> state.hasShrunk(slot) ? rewriteSnapshot(state) : Effect().none())
        .build();
  }

  /**
   * Does not wait for the next event, because there may be no further write after the deletions
   * commit.
   */
  @Override
  protected void onAppended(TableState state) {
    if (state.hasShrunk(slot)) {
      context.getSelf().tell(Replica.Shrunk.INSTANCE);
    }
  }

  /** Persists a no-op event, as Akka takes snapshots only after events. */
  private Effect<PersistedEvent, TableState> rewriteSnapshot(TableState state) {
    rewritesSnapshot = state.log().exists();
    Optional<Event> nothing =
        rewritesSnapshot
            ? Optional.of(new Appended(state.log().log().last(), List.of()))
            : Optional.empty();
    return persist(nothing, this::publish);
  }

  @Override
  protected long sizeOf(List<Batch> batches) {
    return Batch.sizeOf(batches);
  }

  @Override
  public SignalHandler<TableState> signalHandler() {
    return signals()
        .onSignal(
            SnapshotCompleted.class,
            (state, done) -> {
              updateSlot();
              deleteEvents(done.getSnapshotMetadata().sequenceNr());
            })
        .onSignal(SnapshotFailed.class, (state, failed) -> onSnapshotFailed(failed.getFailure()))
        .build();
  }

  @Override
  public void onRecovered(TableState state) {
    // So a restart needs no owner for an idle partition.
    state.log().restoreCommitted(state.log().everCommitted());
    super.onRecovered(state);
    updateSlot();
    // The previous process may have exited before it had deleted the events in the snapshot.
    state.snapshotAt(lastSequenceNumber(context)).ifPresent(this::deleteEvents);
  }

  private void updateSlot() {
    slot =
        (int)
            listedReplicas().stream()
                .filter(it -> it.node().compareTo(node.store().node()) < 0)
                .count();
  }

  /**
   * Deletes events that a snapshot includes, and then older snapshots. So after a crash, the newest
   * snapshot and the events after it are there.
   */
  private void deleteEvents(long sequenceNumber) {
    ActorSystem<?> system = context.getSystem();
    String id = persistenceIdOf(chunk).id();
    if (node.store().onDisk()) {
      FileJournal.deleteUpTo(system, id, sequenceNumber)
          .thenCompose(done -> FileSnapshots.deleteBefore(system, id, sequenceNumber))
          .whenComplete(
              (done, failure) -> {
                if (failure != null) {
                  system.log().warn("{}: {}", id, failure.toString());
                }
              });
    } else {
      node.store().memory().orElseThrow().eventsOf(id).deleteUpTo(sequenceNumber);
    }
  }

  /** Logs the failure. The events stay until a later snapshot succeeds. */
  private void onSnapshotFailed(Throwable failure) {
    context.getLog().warn("Could not save a snapshot of {}: {}", chunk, failure.toString());
  }
}
