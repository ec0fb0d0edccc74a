package dev.ringo.replica.memory;

import akka.actor.AbstractExtensionId;
import akka.actor.ClassicActorSystemProvider;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import akka.actor.setup.Setup;
import akka.persistence.PersistentRepr;
import akka.persistence.SelectedSnapshot;
import dev.ringo.replication.Batch;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ReplicaLog.Appended;
import dev.ringo.replication.ReplicaLog.Claimed;
import dev.ringo.storage.log.PersistedEvent;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The memory in which a node without a disk stores its replicas. If the process gives the same
 * memory and store id to its next actor system, a node that was removed from the cluster comes back
 * with its replicas. Otherwise the replicas are lost with their actor system.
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
    private Deque<PersistentRepr> retained = new ArrayDeque<>();

    /** The highest sequence number, including deleted events, since numbers are never reused. */
    private long highest;

    synchronized void add(PersistentRepr event) {
      retained.addLast(event);
      highest = event.sequenceNr();
    }

    public synchronized void deleteUpTo(long sequenceNumber) {
      if (sequenceNumber >= highest) {
        retained = new ArrayDeque<>();
      }
      while (!retained.isEmpty() && retained.getFirst().sequenceNr() <= sequenceNumber) {
        retained.removeFirst();
      }
    }

    /** Replaces the batches that a function changes; returns whether it changed any. */
    synchronized boolean replaceBatches(UnaryOperator<List<Batch>> change) {
      Deque<PersistentRepr> after = new ArrayDeque<>();
      boolean anyChanged = false;
      for (PersistentRepr event : retained) {
        PersistentRepr changed = event;
        if (((PersistedEvent) event.payload()).event() instanceof Appended appended) {
          List<Batch> batches = change.apply(appended.batches());
          if (!batches.equals(appended.batches())) {
            changed = event.withPayload(new PersistedEvent(new Appended(appended.keep(), batches)));
            anyChanged = true;
          }
        }
        after.addLast(changed);
      }
      retained = after;
      return anyChanged;
    }

    synchronized List<PersistentRepr> between(long from, long to, long max) {
      return retained.stream()
          .filter(event -> event.sequenceNr() >= from && event.sequenceNr() <= to)
          .limit(max)
          .toList();
    }

    private synchronized boolean isEmpty() {
      return retained.isEmpty();
    }

    /** Returns the chunk by the first event; empty if that was deleted, as in a table. */
    private synchronized Optional<ChunkInfo> chunk() {
      return Optional.ofNullable(retained.peekFirst())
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

  /** For Akka's plugins, and for the wiring that passes the same memory to the services. */
  public static NodeMemory get(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  public List<String> persistenceIds() {
    Stream<String> withEvents =
        events.keySet().stream().filter(replica -> !events.get(replica).isEmpty());
    return Stream.concat(withEvents, snapshots.keySet().stream()).distinct().toList();
  }

  /** Returns the chunks of all replicas of domains, and of some replicas of tables. */
  public List<ChunkInfo> chunks() {
    return events.values().stream().flatMap(replica -> replica.chunk().stream()).toList();
  }

  public void erase(String persistenceId) {
    events.remove(persistenceId);
    snapshots.remove(persistenceId);
  }

  /**
   * Replaces the batches of a replica that a function changes; returns whether it changed any. If
   * so, the replica has to read its events again.
   */
  public boolean replaceBatches(String persistenceId, UnaryOperator<List<Batch>> change) {
    return eventsOf(persistenceId).replaceBatches(change);
  }

  public Events eventsOf(String persistenceId) {
    return events.computeIfAbsent(persistenceId, none -> new Events());
  }

  /** Returns the newest snapshot of each table's replica, by persistence id. */
  public Map<String, SelectedSnapshot> snapshots() {
    return snapshots;
  }
}
