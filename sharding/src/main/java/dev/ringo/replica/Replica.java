package dev.ringo.replica;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.SnapshotSelectionCriteria;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.Recovery;
import akka.persistence.typed.javadsl.SignalHandler;
import dev.ringo.journal.EntryFile;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.Protocol;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaLog.Appended;
import dev.ringo.replication.ReplicaLog.Event;
import dev.ringo.ring.ChunkId;
import dev.ringo.rpc.ControlMessage;
import dev.ringo.rpc.DataMessage;
import dev.ringo.storage.index.IndexFile;
import dev.ringo.storage.log.EntryStore;
import dev.ringo.storage.log.IndexKeeper;
import dev.ringo.storage.log.PersistedEvent;
import dev.ringo.storage.log.ReplicaSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The actor of a copy of a domain's chunk. It takes an entry only after the node has the entry's
 * value. When the chunk is sealed, it writes the index of the entries to a file.
 */
public final class Replica extends CopyActor<ReplicaState> {

  public sealed interface Command
      permits Claim,
          Append,
          Drop,
          AwaitRecovery,
          Reload,
          RewriteSnapshot,
          Shrunk,
          Close,
          IndexMade,
          IndexDamaged,
          ValuePulled,
          Erased,
          AwaitAppends {}

  public record Claim(Protocol.Claim claim, ActorRef<ClaimReply> replyTo)
      implements Command, ControlMessage {}

  /** The answer to a claim, with the actor that takes the appends. */
  public record ClaimReply(Protocol.ClaimReply reply, ActorRef<Append> replica)
      implements DataMessage {}

  public record Append(Protocol.Append append, ActorRef<AppendReply> replyTo)
      implements Command, DataMessage {}

  public record AppendReply(Protocol.AppendReply reply) implements DataMessage {}

  /** Closes the copy, as the chunk's seal is committed. It then answers without an owner. */
  private enum Close implements Command {
    INSTANCE
  }

  /** The index file of the sealed chunk is written; null, with the failure, if it is not. */
  private record IndexMade(IndexFile index, Throwable failure) implements Command {}

  /** The index file is damaged. */
  private enum IndexDamaged implements Command {
    INSTANCE
  }

  /** Ends this copy for good, unless it follows a higher epoch. */
  public record Drop(Epoch epoch, boolean keepsFiles, ActorRef<Dropping> replyTo)
      implements Command {}

  /** The copy is stopping, and its files have to be erased or put aside after that. */
  public record Dropping(ChunkInfo chunk, ReplicaId replica, Epoch promised, boolean keepsFiles) {}

  /** Asks a replica whether it has events. Without any, it ends. */
  public record AwaitRecovery(ActorRef<Recovered> replyTo) implements Command {}

  /** The pull of a large value has ended, whether the value was found or not. */
  private record ValuePulled(ValueHost.Pulled pulled) implements Command {}

  /** Asks for an answer as soon as all earlier appends are persisted. */
  public record AwaitAppends(ActorRef<Done> replyTo) implements Command {}

  /**
   * The news that entries were erased in the copy's file.
   *
   * @param bytes size of each erased entry, by its place; empty if the entries are not known
   * @param beganNanos the {@link System#nanoTime} before the file was changed
   */
  public record Erased(Map<Long, Long> bytes, long beganNanos) implements Command {
    public static final Erased UNKNOWN = new Erased(Map.of(), 0);
  }

  /** Ends the replica, which then starts again and reads its changed events. */
  public enum Reload implements Command {
    INSTANCE
  }

  /** Makes the copy of a table's partition write a snapshot, as one of its files is damaged. */
  public enum RewriteSnapshot implements Command {
    INSTANCE
  }

  /** The copy of a table's partition has shrunk enough for a compaction. */
  enum Shrunk implements Command {
    INSTANCE
  }

  /** A replica has read its events; {@code exists} if there are any. If not, it ends. */
  public record Recovered(ChunkId chunk, boolean exists) {}

  private final EntryStore entries;
  private final MissingValues missingValues;

  /** The keeper of the sealed chunk's index file; only on disk. */
  private final Optional<IndexKeeper> index;

  private final ErasedKeys erasedKeys;

  /** Whether the index file that is being written has erased keys. */
  private boolean hasIndexErasedKeys;

  /** Whether the copy is among the node's {@link PartialCopies}. */
  private boolean isPartial;

  /** Whether the copy once had all committed entries, so that its owner may give it a vote. */
  private boolean hasCaughtUp;

  private long recoveredNanos;

  private Replica(
      ActorContext<Command> context,
      NodeResources node,
      ChunkId chunk,
      Consumer<Boolean> onUnreadable) {
    super(persistenceIdOf(chunk), context, node, chunk, onUnreadable);
    this.entries = node.store().entries(context.getSystem(), persistenceIdOf(chunk).id());
    this.index = node.store().onDisk() ? Optional.of(indexKeeper()) : Optional.empty();
    this.erasedKeys = ErasedKeys.get(context.getSystem());
    this.missingValues =
        new MissingValues(
            chunk, node.values(), context.messageAdapter(ValueHost.Pulled.class, ValuePulled::new));
  }

  private IndexKeeper indexKeeper() {
    ActorSystem<?> system = context.getSystem();
    return new IndexKeeper(
        EntryFile.of(system, persistenceIdOf(chunk).id()),
        system.dispatchers().lookup(DispatcherSelector.fromConfig("ringo.store.dispatcher")),
        () -> context.getSelf().tell(IndexDamaged.INSTANCE));
  }

  /**
   * Creates the replica of a domain's chunk on this node.
   *
   * @param onUnreadable called when the events cannot be read; receives whether they are damaged
   */
  public static Behavior<Command> create(
      NodeResources node, ChunkId chunk, Consumer<Boolean> onUnreadable) {
    return Behaviors.setup(context -> new Replica(context, node, chunk, onUnreadable));
  }

  public static PersistenceId persistenceIdOf(ChunkId chunk) {
    return PersistenceId.ofUniqueId(chunk.directoryName());
  }

  @Override
  public String snapshotPluginId() {
    return node.store().snapshots();
  }

  /** Uses a snapshot only together with the index file. Without this, all events are read. */
  @Override
  public Recovery recovery() {
    return index.flatMap(IndexKeeper::index).isPresent()
        ? super.recovery()
        : Recovery.withSnapshotSelectionCriteria(SnapshotSelectionCriteria.none());
  }

  @Override
  public boolean shouldSnapshot(ReplicaState state, PersistedEvent event, long sequenceNr) {
    return node.store().onDisk() && state.takesSnapshot();
  }

  @Override
  ReplicaState restored(Object kept) {
    ReplicaSnapshot snapshot = (ReplicaSnapshot) kept;
    IndexFile file = index.flatMap(IndexKeeper::index).orElseThrow();
    boolean hasAll = file.entries() + snapshot.placesAfter().length == snapshot.log().log().last();
    if (file.entries() != snapshot.log().end().seal() || !hasAll) {
      index.get().discard();
      throw new IllegalStateException("the index of " + chunk + " does not match its snapshot");
    }
    return ReplicaState.of(snapshot, file, node.limit(), entries);
  }

  @Override
  public ReplicaState emptyState() {
    return new ReplicaState(node.limit(), entries);
  }

  @Override
  public CommandHandler<Command, PersistedEvent, ReplicaState> commandHandler() {
    return commands()
        .onCommand(Close.class, (state, close) -> persist(state.log().closing(), this::closed))
        .onCommand(IndexMade.class, this::onIndexMade)
        .onCommand(IndexDamaged.class, (state, damaged) -> onIndexDamaged())
        .onCommand(ValuePulled.class, this::onValuePulled)
        .onCommand(Erased.class, this::onErased)
        .onCommand(AwaitAppends.class, (state, ask) -> onAwaitAppends(ask))
        .build();
  }

  /** Does not answer while an index file with erased keys is written: the sender asks again. */
  private Effect<PersistedEvent, ReplicaState> onAwaitAppends(AwaitAppends ask) {
    return hasIndexErasedKeys
        ? Effect().none()
        : Effect().none().thenRun(state -> ask.replyTo().tell(Done.getInstance()));
  }

  @Override
  Event withoutErased(ReplicaState state, Event event) {
    return event instanceof Appended appended
        ? new Appended(appended.keep(), erasedKeys.without(state.log().info(), appended.batches()))
        : event;
  }

  /** Removes the keys of erased entries. If they are in an index file, the file is deleted. */
  private Effect<PersistedEvent, ReplicaState> onErased(ReplicaState state, Erased erased) {
    hasIndexErasedKeys = index.filter(IndexKeeper::isMaking).isPresent();
    // A replica that read its file during the erasure has counted only some of the entries.
    boolean areCounted = !erased.bytes().isEmpty() && erased.beganNanos() - recoveredNanos > 0;
    if (areCounted && state.entries().indexInMemory().isPresent()) {
      state.erased(erased.bytes());
      publish(state);
      return Effect().none();
    }
    return hasIndexErasedKeys ? Effect().none() : readWithoutIndex(state);
  }

  private Effect<PersistedEvent, ReplicaState> readWithoutIndex(ReplicaState state) {
    // Closed first, or the erased keys could be written to a file again.
    state.entries().close();
    index.orElseThrow().delete();
    return Effect().stop();
  }

  @Override
  boolean mustWait(ReplicaState state, Append command, Event event) {
    boolean areMissing = missingValues.areMissingFor(command, event, state.log().copies().copies());
    // A copy that waits for a value must not keep its place before others: the value may be lost.
    boolean lacksRoom =
        areMissing
            ? missingValues.haveNoRoom()
            : !mayGrow(state, command.append(), (Appended) event);
    if (lacksRoom) {
      refuseForRoom(state, command);
    }
    return areMissing || lacksRoom;
  }

  /** Only a new copy on disk may have to wait for others: no commit waits for it yet. */
  private boolean mayGrow(ReplicaState state, Protocol.Append append, Appended event) {
    boolean isLearner = !state.log().copies().copies().contains(state.log().self());
    PartialCopies partial = node.limit().partial();
    hasCaughtUp |= append.end().index() >= append.committed();
    if (isLearner && index.isPresent() && !hasCaughtUp) {
      isPartial = true;
      return partial.grow(chunk, state.counted(), sizeOf(event.batches()), System.nanoTime());
    } else if (isPartial) {
      isPartial = false;
      partial.remove(chunk);
    }
    return true;
  }

  private Effect<PersistedEvent, ReplicaState> onValuePulled(
      ReplicaState state, ValuePulled message) {
    return missingValues
        .pulled(message.pulled())
        .map(append -> onAppend(state, append))
        .orElseGet(() -> Effect().none());
  }

  @Override
  long sizeOf(List<Batch> batches) {
    return node.limit().sizeOf(batches);
  }

  @Override
  void appended(ReplicaState state) {
    // Long keys could fill the memory before an incomplete copy gets its seal, which frees it.
    if (!isPartial) {
      state.sortKeys();
    }
    if (state.log().closing().isPresent()) {
      context.getSelf().tell(Close.INSTANCE);
    }
  }

  private void closed(ReplicaState state) {
    publish(state);
    makeIndex(state);
  }

  /** Writes the index from memory to a file, if the chunk is sealed. */
  private void makeIndex(ReplicaState state) {
    if (index.isPresent() && state.log().isClosed()) {
      state
          .entries()
          .indexInMemory()
          .flatMap(open -> index.get().make(open, state.log().end().seal()))
          .ifPresent(
              making ->
                  context.pipeToSelf(making, (made, failure) -> new IndexMade(made, failure)));
    }
  }

  private Effect<PersistedEvent, ReplicaState> onIndexMade(ReplicaState state, IndexMade message) {
    if (hasIndexErasedKeys) {
      return readWithoutIndex(state);
    }
    if (message.failure() != null) {
      index.orElseThrow().failed(message.failure());
    } else {
      index.orElseThrow().made(message.index());
      state.sealed(message.index());
      publish(state);
      state.sortKeys();
    }
    return Effect().none();
  }

  /** Deletes the file and ends the replica. The host starts it again, and it reads its entries. */
  private Effect<PersistedEvent, ReplicaState> onIndexDamaged() {
    index.orElseThrow().discard();
    return Effect().stop();
  }

  @Override
  public SignalHandler<ReplicaState> signalHandler() {
    return signals().build();
  }

  @Override
  void onRecovered(ReplicaState state) {
    recoveredNanos = System.nanoTime();
    super.onRecovered(state);
    makeIndex(state);
  }

  @Override
  void onStopped(ReplicaState state) {
    super.onStopped(state);
    node.limit().partial().remove(chunk);
    state.entries().close();
    entries.close();
  }
}
