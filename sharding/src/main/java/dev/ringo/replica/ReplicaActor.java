package dev.ringo.replica;

import akka.actor.typed.ActorRef;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.RecoveryCompleted;
import akka.persistence.typed.RecoveryFailed;
import akka.persistence.typed.SnapshotAdapter;
import akka.persistence.typed.javadsl.CommandHandlerBuilderByState;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.SignalHandlerBuilder;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.file.SpaceUse;
import dev.ringo.journal.LostEventsException;
import dev.ringo.replica.Replica.Append;
import dev.ringo.replica.Replica.AppendReply;
import dev.ringo.replica.Replica.AwaitRecovery;
import dev.ringo.replica.Replica.Claim;
import dev.ringo.replica.Replica.ClaimReply;
import dev.ringo.replica.Replica.Command;
import dev.ringo.replica.Replica.Drop;
import dev.ringo.replica.Replica.Dropping;
import dev.ringo.replica.Replica.Recovered;
import dev.ringo.replica.Replica.Reload;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.Protocol;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaLog.Appended;
import dev.ringo.replication.ReplicaLog.Event;
import dev.ringo.ring.ChunkId;
import dev.ringo.rpc.DataTransport;
import dev.ringo.storage.log.PersistedEvent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The actor of one replica, of a domain's chunk or of a table's partition. Grants epochs and
 * persists appends, with one event for each. Publishes its state for reads, which do not use its
 * mailbox.
 *
 * <pre>
 *   request ──> pure core decides ──> event persisted ──> state and published replica ──> reply
 * </pre>
 */
public abstract class ReplicaActor<S extends StoredReplicaState>
    extends EventSourcedBehavior<Command, PersistedEvent, S> {

  public final ActorContext<Command> context;
  public final NodeResources node;
  public final ChunkId chunk;
  private final DataTransport transport;
  private final TailQuarantine tails;
  private final Consumer<Boolean> onUnreadable;

  /**
   * @param onUnreadable called when the events cannot be read; receives whether they are damaged
   */
  public ReplicaActor(
      PersistenceId id,
      ActorContext<Command> context,
      NodeResources node,
      ChunkId chunk,
      Consumer<Boolean> onUnreadable) {
    super(
        id,
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(10), 0.2));
    this.context = context;
    this.transport = node.transport();
    this.tails = new TailQuarantine(context.getSystem(), node.erased(), node.health());
    this.node = node;
    this.chunk = chunk;
    this.onUnreadable = onUnreadable;
  }

  @Override
  public final String journalPluginId() {
    return node.store().journal();
  }

  @Override
  public final SnapshotAdapter<S> snapshotAdapter() {
    return new SnapshotAdapter<>() {
      @Override
      public Object toJournal(S state) {
        return state.snapshot();
      }

      @Override
      public S fromJournal(Object snapshot) {
        return restore(snapshot);
      }
    };
  }

  /** Returns the state in a snapshot, to which the events after it are applied. */
  protected abstract S restore(Object snapshot);

  protected final CommandHandlerBuilderByState<Command, PersistedEvent, S, S> commands() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Claim.class, this::onClaim)
        .onCommand(Append.class, this::onAppend)
        .onCommand(Drop.class, this::onDrop)
        .onCommand(AwaitRecovery.class, this::onAwaitRecovery)
        .onCommand(Reload.class, command -> Effect().stop());
  }

  protected final SignalHandlerBuilder<S> signals() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), this::onRecovered)
        .onSignal(RecoveryFailed.class, (state, failed) -> onRecoveryFailed(failed.getFailure()))
        // Akka replays all events into the same state object.
        .onSignal(PreRestart.instance(), StoredReplicaState::restart)
        .onSignal(PostStop.instance(), this::onStopped);
  }

  @Override
  public final EventHandler<S, PersistedEvent> eventHandler() {
    return newEventHandlerBuilder()
        .forAnyState()
        .onAnyEvent(
            (state, event) -> {
              state.apply(event);
              return state;
            });
  }

  private Effect<PersistedEvent, S> onClaim(S state, Claim command) {
    if (!command.mayCreate() && !command.claim().replica().equals(state.log().self())) {
      command
          .replyTo()
          .tell(
              new ClaimReply(
                  new Protocol.ReplicaGone(command.claim().epoch()),
                  context.getSystem().deadLetters()));
      return Effect().none();
    } else if (!state.log().isOrMayBe(command.claim().replica())) {
      // The owner wants another replica on this node, and this one is not dropped yet.
      return Effect().none();
    }
    return persist(
        state.log().claimed(command.claim()),
        after -> {
          publish(after);
          command
              .replyTo()
              .tell(new ClaimReply(after.log().reply(command.claim()), context.getSelf().narrow()));
        });
  }

  protected final Effect<PersistedEvent, S> persist(Optional<Event> event, Consumer<S> callback) {
    if (event.isEmpty()) {
      return Effect().none().thenRun(callback::accept);
    }
    beforePersist();
    PersistedEvent persisted = new PersistedEvent(event.get());
    return Effect()
        .persist(persisted)
        .thenRun(
            (S after) -> {
              after.onPersisted();
              callback.accept(after);
              afterPersist(after);
            });
  }

  final Effect<PersistedEvent, S> onAppend(S state, Append command) {
    Optional<Event> event;
    try {
      event = state.log().appended(command.append()).map(fresh -> withoutErased(state, fresh));
    } catch (DamagedEntryException e) {
      context.getLog().warn("An append to {} arrived damaged: {}", chunk, e.getMessage());
      return Effect().none();
    }
    if (event.isPresent() && !hasCapacityFor(state, command.append(), event.get())) {
      rejectForCapacity(state, command);
      return Effect().none();
    } else if (event.isPresent() && mustWait(state, command, event.get())) {
      return Effect().none();
    } else if (event.isPresent() && !mayDiscard(state, ((Appended) event.get()).keep(), command)) {
      return Effect().none();
    }
    boolean persistsCommit = event.isEmpty() && node.store().onDisk() && !node.limit().isFull();
    return persist(
        persistsCommit ? state.log().commitEvent(command.append()) : event,
        after -> {
          Protocol.AppendReply reply = after.log().reply(command.append(), node.limit().capacity());
          publish(after);
          transport.tell(command.replyTo(), new AppendReply(reply));
          onAppended(after);
        });
  }

  /** Whether the entries after an index may go. If not yet, the command is repeated later. */
  private boolean mayDiscard(S state, long keep, Command command) {
    if (keep >= state.log().log().last() || !node.store().onDisk()) {
      return true;
    }
    ActorRef<Command> self = context.getSelf();
    return tails.ensureSaved(state.published(), keep, () -> self.tell(command));
  }

  /** Whether entries are being copied to a file that an erasure would not find yet. */
  final boolean isSavingTail() {
    return tails.isSaving();
  }

  /** Returns the event with any entries erased in the meantime replaced by placeholders. */
  Event withoutErased(S state, Event event) {
    return event;
  }

  /** Rejects an append for lack of capacity and publishes the replica's lag. */
  final void rejectForCapacity(S state, Append command) {
    state.log().onRefused(command.append());
    publish(state);
    command.replyTo().tell(new AppendReply(new Protocol.StoreFull(command.append().epoch())));
  }

  private boolean hasCapacityFor(S state, Protocol.Append append, Event event) {
    if (!event.needsCapacity()) {
      return true;
    }
    List<Batch> batches = ((Appended) event).batches();
    long bytes = sizeOf(batches);
    return node.limit().hasRoom(SpaceUse.REPLICATION, bytes)
        || (node.limit().hasRoom(SpaceUse.COMMIT, bytes)
            && ((state.log().mayBlockCommit(append) && isNeededForCommits(state))
                || ReserveRule.admitsAll(state.log().info(), batches)));
  }

  /** After an unclean election, any replica may have to become the first one in sync. */
  private boolean isNeededForCommits(S state) {
    return node.metadata()
        .find(chunk)
        .filter(it -> it.inSync().isEmpty() || it.inSync().contains(state.log().self()))
        .isPresent();
  }

  /** Looks up the chunk's replicas, without learners. Too slow for every append. */
  protected final List<ReplicaId> listedReplicas() {
    return node.metadata().find(chunk).map(ChunkState::replicas).orElse(List.of());
  }

  /** Returns the bytes that batches count against the node's limit. */
  protected abstract long sizeOf(List<Batch> batches);

  /** Whether an append has to wait. Then it is resumed later, or the owner resends it. */
  boolean mustWait(S state, Append command, Event event) {
    return false;
  }

  void beforePersist() {}

  /** Called after each event, and its reply. */
  protected void afterPersist(S state) {}

  protected void onAppended(S state) {}

  private Effect<PersistedEvent, S> onDrop(S state, Drop command) {
    if (!state.log().mayBeDroppedBy(command.epoch())) {
      return Effect().none();
    }
    long storedUpTo = command.ownerLog().map(state.log().log()::commonWith).orElse(Long.MAX_VALUE);
    boolean hasDiverged =
        state.log().hasCommittedAfter(storedUpTo) && state.entries().entries() > 0;
    if (hasDiverged) {
      context
          .getLog()
          .error(
              "Replica {} of {} has committed entries that the other replicas lack. {}",
              chunk,
              state.log().info().domain(),
              node.store().onDisk() ? "Import them with 'ringo salvage'" : "They are lost");
    } else if (!mayDiscard(state, storedUpTo, command)) {
      return Effect().none();
    }
    state.release();
    command.replyTo().tell(new Dropping(chunk, hasDiverged && node.store().onDisk()));
    return Effect().stop();
  }

  private Effect<PersistedEvent, S> onAwaitRecovery(S state, AwaitRecovery command) {
    command.replyTo().tell(new Recovered(chunk, state.log().exists()));
    return state.log().exists() ? Effect().none() : Effect().stop();
  }

  public void publish(S state) {
    if (state.log().exists()) {
      node.published().put(chunk, state.published());
    }
  }

  public void onRecovered(S state) {
    state.onReplayCompleted();
    publish(state);
  }

  /** Reports whether the events are damaged. Other failures are no reason to drop them. */
  private void onRecoveryFailed(Throwable failure) {
    context.getLog().error("The replica of {} cannot be read: {}", chunk, failure.toString());
    // The replica is still published if the actor was restarted after a failed write.
    node.published().remove(chunk);
    onUnreadable.accept(LostEventsException.isDamage(failure));
  }

  void onStopped(S state) {
    state.release();
  }
}
