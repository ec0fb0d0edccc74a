package dev.ringo.testkit.simulation;

import dev.ringo.format.EntryId;
import dev.ringo.format.file.HighWaterMark;
import dev.ringo.replica.ReplicaState;
import dev.ringo.replica.StorageLimit;
import dev.ringo.replica.memory.Promises.Reserved;
import dev.ringo.replication.Batch;
import dev.ringo.replication.Capacity;
import dev.ringo.replication.ChildProtocol;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.IncomingLog;
import dev.ringo.replication.Protocol;
import dev.ringo.replication.Protocol.Append;
import dev.ringo.replication.Protocol.AppendReply;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.ClaimReply;
import dev.ringo.replication.Protocol.Confirm;
import dev.ringo.replication.Protocol.Confirmed;
import dev.ringo.replication.Protocol.StoreFull;
import dev.ringo.replication.Protocol.TransferStatus;
import dev.ringo.replication.Protocol.Transferred;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaLog;
import dev.ringo.replication.ReplicaLog.Appended;
import dev.ringo.replication.ReplicaLog.Event;
import dev.ringo.replication.Survey;
import dev.ringo.replication.Survey.Found;
import dev.ringo.storage.log.MemoryEntries;
import dev.ringo.storage.log.PersistedEvent;
import dev.ringo.storage.log.StoredLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A replica of a chunk on a node: the state of a real replica, and a journal. While it persists an
 * event, other requests wait, except for reads of stored entries.
 */
final class SimulatedReplica {

  private static final int MAX_WAITING = 1_000;

  private final World world;
  private final Node node;
  private final Chunk chunk;
  private final List<PersistedEvent> journal = new ArrayList<>();
  private final Deque<Runnable> waiting = new ArrayDeque<>();
  private ReplicaState state;

  /** Completes the event that is being persisted; null if there is none. */
  private Runnable persisting;

  private int incarnation;
  private boolean isUnreadable;

  /** The log that is being transferred; null if there is none. */
  private IncomingLog incoming;

  /** The events of that log so far, which a crash loses. */
  private final List<Event> staged = new ArrayList<>();

  SimulatedReplica(World world, Node node, Chunk chunk) {
    this.world = world;
    this.node = node;
    this.chunk = chunk;
    replay();
  }

  private void replay() {
    StorageLimit none = new StorageLimit(Long.MAX_VALUE, false);
    state = new ReplicaState(none, new MemoryEntries(), world.rules::replicaLog);
    journal.forEach(state::apply);
    state.onReplayCompleted();
  }

  ReplicaLog log() {
    return state.log();
  }

  Node node() {
    return node;
  }

  int events() {
    return journal.size();
  }

  boolean isUnreadable() {
    return isUnreadable;
  }

  /** Loses all but the first events. The replica notices that if its high-water mark survives. */
  void rollBack(int kept, boolean hasMark) {
    isUnreadable = hasMark && new HighWaterMark(1, events()).isAfter(new HighWaterMark(1, kept));
    if (!isUnreadable) {
      journal.subList(kept, events()).clear();
      replay();
    }
  }

  private void quarantineAfter(long keep) {
    if (world.rules.keepsOutvotedEntries() && keep < log().log().last()) {
      world.counters.count(Counter.QUARANTINED_TAILS);
      chunk.ledger.quarantined(idsAfter(keep));
    }
  }

  List<EntryId> idsAfter(long index) {
    return SimulatedService.idsIn(read(index + 1, Long.MAX_VALUE, Integer.MAX_VALUE));
  }

  private void handle(Runnable request) {
    if (persisting == null) {
      request.run();
    } else {
      waiting.addLast(request);
      Violation.unless(waiting.size() < MAX_WAITING, "a replica's stash is bounded");
    }
  }

  private void persist(Supplier<String> description, Runnable fact, Runnable then) {
    persisting = fact;
    int startIncarnation = incarnation;
    world.timeline.schedule(
        world.random.nextInt(world.scenario.persistMillis()),
        () -> node + " persisted " + description.get(),
        () -> {
          if (startIncarnation == incarnation) {
            persisting = null;
            fact.run();
            then.run();
            while (persisting == null && !waiting.isEmpty()) {
              waiting.removeFirst().run();
            }
          }
        });
  }

  private void persist(Optional<Event> event, Runnable then) {
    event.ifPresentOrElse(
        newEvent -> persist(newEvent::toString, () -> store(newEvent), then), then);
  }

  private void store(Event event) {
    cancelTransfer();
    PersistedEvent persisted = new PersistedEvent(event);
    if (event instanceof Appended appended) {
      quarantineAfter(appended.keep());
      if (!world.rules.keepsOutvotedEntries()) {
        persisted = new PersistedEvent(new Appended(appended.keep(), appended.batches()));
      }
    }
    journal.add(persisted);
    boolean truncates = event instanceof Appended appended && appended.keep() < log().log().last();
    state.apply(persisted);
    state.onPersisted();
    if (event instanceof Appended appended) {
      chunk.ledger.stored(appended.batches());
    }
    if (truncates) {
      world.counters.count(Counter.LOGS_TRUNCATED);
      chunk.checkHeld();
    }
  }

  void survey(Optional<Epoch> creation, Consumer<Survey.Answer> reply) {
    handle(
        () -> {
          if (creation.isEmpty() || log().exists() || !world.rules.creationIsReserved()) {
            reply.accept(answer());
          } else {
            Reserved reservation = new Reserved(chunk.id, creation.get());
            persist(
                reservation::toString,
                () -> node.promises().apply(reservation),
                () -> reply.accept(answer()));
          }
        });
  }

  private Survey.Answer answer() {
    Optional<Found> found =
        log().exists()
            ? Optional.of(new Found(log().info(), log().replicaSet(), log().promised()))
            : Optional.empty();
    ReplicaId self = log().exists() ? log().self() : node.creatableReplica(chunk);
    return new Survey.Answer(self, found, node.promises().floorOf(chunk.id));
  }

  void claim(Claim claim, Consumer<ClaimReply> reply) {
    handle(
        () -> {
          Optional<ClaimReply> refusal =
              node.promises().refusal(claim, node.store(), log().exists());
          if (refusal.isPresent()) {
            reply.accept(refusal.get());
          } else if (log().isOrMayBe(claim.replica())) {
            persist(log().claimed(claim), () -> reply.accept(log().reply(claim)));
          }
        });
  }

  void append(Append append, Consumer<AppendReply> reply) {
    handle(
        () -> {
          Optional<Event> event = log().appended(append);
          if (event.isEmpty() && world.storageFault.isPresent()) {
            event = log().commitEvent(append);
          }
          if (node.isFull() && event.filter(Event::needsCapacity).isPresent()) {
            reply.accept(new StoreFull(append.epoch()));
          } else {
            persist(event, () -> answer(append, reply));
          }
        });
  }

  /** Takes one step of a transfer. The owner repeats the request if a message is lost. */
  void transfer(ChildProtocol.TransferChunk command, Consumer<Transferred> replyTo) {
    Protocol.Transfer transfer = command.transfer();
    Consumer<TransferStatus> reply =
        status -> replyTo.accept(new Transferred(transfer.epoch(), status, 0));
    handle(
        () -> {
          if (!log().accepts(transfer)) {
            reply.accept(log().transferRefusal());
          } else if (!node.isDurable() || node.isFull() || world.chance(2)) {
            cancelTransfer();
            reply.accept(TransferStatus.DECLINED);
          } else if (world.chance(5)) {
            reply.accept(TransferStatus.WAITING);
          } else {
            incoming = incoming == null ? new IncomingLog(transfer) : incoming;
            pull(world.pick(command.sources()), transfer, reply);
          }
        });
  }

  private void pull(ReplicaId source, Protocol.Transfer transfer, Consumer<TransferStatus> reply) {
    IncomingLog target = incoming;
    ReplicaId self = log().self();
    long from = target.next();
    world.ask(
        node,
        source,
        chunk,
        () -> "transfer entries from " + from,
        holder -> {
          List<Batch> batches = holder.read(from, target.last(), 4 * SimulatedChild.BATCH_BYTES);
          Runnable stage =
              () -> {
                if (target.equals(incoming) && log().accepts(transfer)) {
                  target.accept(batches).ifPresent(event -> stage(event, reply));
                }
              };
          world.ask(holder.node, self, chunk, batches::toString, replica -> handle(stage));
        });
  }

  private void stage(Event event, Consumer<TransferStatus> reply) {
    staged.add(event);
    if (!incoming.isComplete()) {
      reply.accept(TransferStatus.IN_PROGRESS);
      return;
    }
    List<Event> events = List.copyOf(staged);
    incoming = null;
    staged.clear();
    persist(
        () -> "a transferred log",
        () -> events.forEach(this::store),
        () -> {
          restart();
          world.counters.count(Counter.CHUNKS_INSTALLED);
          reply.accept(TransferStatus.INSTALLED);
        });
  }

  private void cancelTransfer() {
    if (incoming != null) {
      world.counters.count(Counter.TRANSFERS_CANCELLED);
    }
    incoming = null;
    staged.clear();
  }

  private void answer(Append append, Consumer<AppendReply> reply) {
    AppendReply answer = log().reply(append, node.isFull() ? Capacity.NONE : Capacity.ALL);
    chunk.ledger.checkCommitted(this);
    reply.accept(answer);
    if (log().closeEvent().isPresent()) {
      persist(log().closeEvent(), this::closed);
    }
  }

  private void closed() {
    chunk.ledger.closed(this, log().end());
    world.counters.count(Counter.CLOSED_REPLICAS);
  }

  /** Removes the replica, which is no longer in any of its owner's replica sets. */
  void drop(Epoch epoch, EpochRuns ownerLog) {
    handle(
        () -> {
          if (!log().mayBeDroppedBy(epoch)) {
            return;
          }
          quarantineAfter(log().log().commonWith(ownerLog));
          incarnation++;
          waiting.clear();
          node.drop(chunk, log());
        });
  }

  void confirm(Confirm confirm, Consumer<Confirmed> reply) {
    handle(() -> reply.accept(new Confirmed(log().promised(), confirm.round())));
  }

  /** Returns entries between two indexes, up to about a number of bytes. Does not wait. */
  List<Batch> read(long from, long to, int bytes) {
    StoredLog entries = state.entries();
    return entries.read(from, Math.min(to, entries.last()), bytes);
  }

  /** Crashes the replica. An event that is being persisted may be stored or lost. */
  void crash() {
    cancelTransfer();
    incarnation++;
    waiting.clear();
    if (persisting != null && world.random.nextBoolean()) {
      persisting.run();
    }
    persisting = null;
  }

  void restart() {
    ReplicaLog before = log();
    replay();
    Violation.unless(
        log().log().equals(before.log()) && log().promised().equals(before.promised()),
        "events replayed give the state that they gave before",
        node);
  }

  @Override
  public String toString() {
    return node + " " + log().log().lastPosition() + " of " + log().promised();
  }
}
