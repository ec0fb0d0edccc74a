package dev.ringo.replica.memory;

import akka.actor.AbstractExtensionId;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import akka.actor.setup.Setup;
import akka.cluster.ddata.DurableStore.DurableDataEnvelope;
import akka.persistence.PersistentRepr;
import akka.persistence.SelectedSnapshot;
import dev.ringo.storage.log.PersistedEvent;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ReplicaLog.Appended;
import dev.ringo.replication.ReplicaLog.Claimed;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The memory in which a node without a disk stores its copies. If the process gives the same memory
 * and store id to its next actor system, a node that was removed from the cluster comes back with
 * its copies. Otherwise the copies end with their actor system.
 */
public final class NodeMemory extends Setup implements Extension {

  private static final class Id extends AbstractExtensionId<NodeMemory> {
    @Override
    public NodeMemory createExtension(ExtendedActorSystem system) {
      return system.settings().setup().get(NodeMemory.class).orElseGet(NodeMemory::new);
    }
  }

  /** The events of one replica. Thread-safe, as other threads read them for replays. */
  public static final class Events {
    private Deque<PersistentRepr> kept = new ArrayDeque<>();

    /** The highest sequence number, also of deleted events, as no number is used twice. */
    private long highest;

    synchronized void add(PersistentRepr event) {
      kept.addLast(event);
      highest = event.sequenceNr();
    }

    public synchronized void deleteUpTo(long sequenceNumber) {
      if (sequenceNumber >= highest) {
        kept = new ArrayDeque<>();
      }
      while (!kept.isEmpty() && kept.getFirst().sequenceNr() <= sequenceNumber) {
        kept.removeFirst();
      }
    }

    /** Replaces the batches that a function changes; returns whether it changed any. */
    synchronized boolean replaceBatches(UnaryOperator<List<Batch>> change) {
      Deque<PersistentRepr> after = new ArrayDeque<>();
      boolean isAnyOther = false;
      for (PersistentRepr event : kept) {
        PersistentRepr changed = event;
        if (((PersistedEvent) event.payload()).event() instanceof Appended appended) {
          List<Batch> batches = change.apply(appended.batches());
          if (!batches.equals(appended.batches())) {
            changed = event.withPayload(new PersistedEvent(new Appended(appended.keep(), batches)));
            isAnyOther = true;
          }
        }
        after.addLast(changed);
      }
      kept = after;
      return isAnyOther;
    }

    synchronized List<PersistentRepr> between(long from, long to, long most) {
      return kept.stream()
          .filter(event -> event.sequenceNr() >= from && event.sequenceNr() <= to)
          .limit(most)
          .toList();
    }

    private synchronized boolean isEmpty() {
      return kept.isEmpty();
    }

    /** Returns the chunk by the first event; empty if that was deleted, as in a table. */
    private synchronized Optional<ChunkInfo> chunk() {
      return Optional.ofNullable(kept.peekFirst())
          .map(first -> ((PersistedEvent) first.payload()).event())
          .map(event -> event instanceof Claimed claimed ? claimed.info() : null);
    }

    synchronized long highest() {
      return highest;
    }
  }

  private static final Id ID = new Id();

  private final Map<String, Events> events = new ConcurrentHashMap<>();
  private final Map<String, SelectedSnapshot> snapshots = new ConcurrentHashMap<>();
  private final Promises promises = new Promises();
  private final Map<String, DurableDataEnvelope> catalog = new ConcurrentHashMap<>();

  public static NodeMemory get(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  public List<String> persistenceIds() {
    Stream<String> withEvents =
        events.keySet().stream().filter(replica -> !events.get(replica).isEmpty());
    return Stream.concat(withEvents, snapshots.keySet().stream()).distinct().toList();
  }

  /** Returns the chunks of all copies of domains, and of some copies of tables. */
  public List<ChunkInfo> chunks() {
    return events.values().stream().flatMap(copy -> copy.chunk().stream()).toList();
  }

  public void erase(String persistenceId) {
    events.remove(persistenceId);
    snapshots.remove(persistenceId);
  }

  /**
   * Replaces the batches of a copy that a function changes; returns whether it changed any. If so,
   * the replica has to read its events again.
   */
  public boolean replaceBatches(String persistenceId, UnaryOperator<List<Batch>> change) {
    return eventsOf(persistenceId).replaceBatches(change);
  }

  public Events eventsOf(String persistenceId) {
    return events.computeIfAbsent(persistenceId, none -> new Events());
  }

  /** Returns the newest snapshot of each table's replica, by persistence id. */
  Map<String, SelectedSnapshot> snapshots() {
    return snapshots;
  }

  /** Returns the deletions and rules that apply to the copies, by their keys in the catalog. */
  public Map<String, DurableDataEnvelope> catalog() {
    return catalog;
  }

  /** Returns the promises of this store, which are for one thread at a time. */
  public Promises promises() {
    return promises;
  }
}
