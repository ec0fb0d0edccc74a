package dev.ringo.replica;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PreRestart;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.persistence.typed.PersistenceId;
import akka.persistence.typed.RecoveryCompleted;
import akka.persistence.typed.RecoveryFailed;
import akka.persistence.typed.SnapshotAdapter;
import akka.persistence.typed.SnapshotCompleted;
import akka.persistence.typed.javadsl.CommandHandler;
import akka.persistence.typed.javadsl.Effect;
import akka.persistence.typed.javadsl.EventHandler;
import akka.persistence.typed.javadsl.EventSourcedBehavior;
import akka.persistence.typed.javadsl.RetentionCriteria;
import akka.persistence.typed.javadsl.SignalHandler;
import dev.ringo.journal.FileJournal;
import dev.ringo.journal.FileSnapshots;
import dev.ringo.journal.LostEventsException;
import dev.ringo.replica.memory.Promises;
import dev.ringo.replica.memory.Promises.Fact;
import dev.ringo.replica.memory.Promises.Gone;
import dev.ringo.replica.memory.Promises.Made;
import dev.ringo.replica.memory.Promises.Reserved;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.RingPosition;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Persists a store's reservations and epoch grants. */
public final class PromiseLedger
    extends EventSourcedBehavior<PromiseLedger.Command, Fact, Promises> {

  public static final String ID = "ringo-promises";

  sealed interface Command {}

  /** Persists facts, and replies with a {@link Persisted} for each sequence number. */
  record Persist(Map<Long, Fact> facts) implements Command {}

  /** Writes a snapshot and deletes the events before it, which replaces their damaged file. */
  enum Rewrite implements Command {
    INSTANCE
  }

  sealed interface LedgerReply {}

  /** The promises from before this start. Sent before any {@link Persisted}. */
  record Loaded(List<Fact> facts) implements LedgerReply {}

  record Persisted(long number) implements LedgerReply {}

  /** The ledger could not be read; recovery is retried. */
  record Unreadable(Throwable failure) implements LedgerReply {}

  /** Thrown if the data file is missing, or the snapshot that replaced some of its events. */
  private static final class FileLostException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    FileLostException(String message) {
      super(message);
    }
  }

  /** All facts by their kinds, in the form of a snapshot. */
  record Facts(List<Reserved> reserved, List<Made> made, List<Gone> gone) {

    private static Facts of(Promises promises) {
      List<Fact> facts = promises.facts();
      return new Facts(
          only(Reserved.class, facts), only(Made.class, facts), only(Gone.class, facts));
    }

    private static <T> List<T> only(Class<T> kind, List<Fact> facts) {
      return facts.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private Promises promises() {
      Promises promises = new Promises();
      reserved.forEach(promises::apply);
      made.forEach(promises::apply);
      gone.forEach(promises::apply);
      return promises;
    }
  }

  private static final int SNAPSHOT_EVERY = 5_000;

  /** A no-op fact, for when there are no promises. */
  private static final Fact NO_OP = Gone.forRetired(new ChunkId(new RingPosition(0, 0)));

  private final ActorContext<Command> context;
  private final ActorRef<LedgerReply> owner;

  /** Number of events that were read at the start. */
  private long replayed;

  private boolean hasSnapshot;
  private boolean isRecovered;
  private boolean isRewriting;

  private PromiseLedger(ActorContext<Command> context, ActorRef<LedgerReply> owner) {
    super(
        PersistenceId.ofUniqueId(ID),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(10), 0.2));
    this.context = context;
    this.owner = owner;
  }

  static Behavior<Command> create(ActorRef<LedgerReply> owner) {
    return Behaviors.setup(context -> new PromiseLedger(context, owner));
  }

  /** Whether a failure means that data is lost, so that it cannot be read later either. */
  static boolean isLost(Throwable failure) {
    return failure instanceof FileLostException || LostEventsException.isDamage(failure);
  }

  @Override
  public String journalPluginId() {
    return FileJournal.ID;
  }

  @Override
  public String snapshotPluginId() {
    return FileSnapshots.ID;
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(SNAPSHOT_EVERY, 2).withDeleteEventsOnSnapshot();
  }

  @Override
  public SnapshotAdapter<Promises> snapshotAdapter() {
    return new SnapshotAdapter<>() {
      @Override
      public Object toJournal(Promises promises) {
        return Facts.of(promises);
      }

      @Override
      public Promises fromJournal(Object facts) {
        hasSnapshot = true;
        return ((Facts) facts).promises();
      }
    };
  }

  @Override
  public Promises emptyState() {
    return new Promises();
  }

  @Override
  public CommandHandler<Command, Fact, Promises> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Persist.class, this::onPersist)
        .onCommand(Rewrite.class, (promises, rewrite) -> onRewrite(promises))
        .build();
  }

  private Effect<Fact, Promises> onPersist(Promises before, Persist command) {
    return Effect()
        .persist(List.copyOf(command.facts().values()))
        .thenRun(
            promises ->
                command.facts().keySet().forEach(number -> owner.tell(new Persisted(number))));
  }

  /** Persists a known fact again, as Akka takes snapshots only after events. */
  private Effect<Fact, Promises> onRewrite(Promises promises) {
    isRewriting = true;
    return Effect().persist(promises.facts().stream().findFirst().orElse(NO_OP));
  }

  @Override
  public boolean shouldSnapshot(Promises promises, Fact fact, long sequenceNr) {
    return isRewriting;
  }

  /** Deletes all events before the next one is written: only then is a small file replaced. */
  private void onSnapshot(Promises promises, SnapshotCompleted done) {
    if (isRewriting) {
      isRewriting = false;
      // The journal reports a failure, and the scrubber finds the damage again.
      FileJournal.deleteUpTo(context.getSystem(), ID, done.getSnapshotMetadata().sequenceNr());
    }
  }

  @Override
  public EventHandler<Promises, Fact> eventHandler() {
    return newEventHandlerBuilder()
        .forAnyState()
        .onAnyEvent(
            (promises, fact) -> {
              replayed += isRecovered ? 0 : 1;
              promises.apply(fact);
              return promises;
            });
  }

  @Override
  public SignalHandler<Promises> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), this::onRecovered)
        .onSignal(
            RecoveryFailed.class,
            (promises, failed) -> owner.tell(new Unreadable(failed.getFailure())))
        .onSignal(SnapshotCompleted.class, this::onSnapshot)
        .onSignal(PreRestart.instance(), this::onRestart)
        .build();
  }

  /** Resets the count: after a failure, Akka replays the events to the same object. */
  private void onRestart(Promises promises) {
    replayed = 0;
    isRecovered = false;
  }

  private void onRecovered(Promises promises) {
    isRecovered = true;
    boolean isComplete = hasSnapshot || replayed == lastSequenceNumber(context);
    if (!isComplete) {
      String problem = "the snapshots of " + ID + " are lost, and with them events before them";
      owner.tell(new Unreadable(new FileLostException(problem)));
    } else if (FileJournal.isMissing(context.getSystem(), ID)) {
      owner.tell(new Unreadable(new FileLostException("the data file of " + ID + " is lost")));
    } else {
      owner.tell(new Loaded(promises.facts()));
    }
  }
}
