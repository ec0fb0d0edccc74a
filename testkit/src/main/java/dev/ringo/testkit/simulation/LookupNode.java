package dev.ringo.testkit.simulation;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.lookup.Coverage;
import dev.ringo.lookup.IndexScan;
import dev.ringo.lookup.NodeHits;
import dev.ringo.lookup.ValueSearch;
import dev.ringo.ring.NodeId;
import dev.ringo.testkit.simulation.LookupWorld.LogEntry;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** A node of a {@link LookupWorld}: its closed replicas, and a model of its index over them. */
final class LookupNode {

  /** A closed replica. A damaged one cannot be read. */
  record Replica(List<LogEntry> entries, boolean isDamaged) {}

  /** The reply to a lookup. */
  record Answer(Coverage.Update coverage, NodeHits<LogEntry> hits) {}

  private final LookupWorld world;
  private final int number;
  private final NodeId id;
  private final SortedMap<Long, Replica> replicas = new TreeMap<>();
  private final NavigableMap<Long, List<LogEntry>> index = new TreeMap<>();

  /** The chunks whose index file is being written. */
  private final NavigableSet<Long> writing = new TreeSet<>();

  private long version = 1;
  private boolean isIndexDamaged;
  private boolean isRunning = true;

  LookupNode(LookupWorld world, int number) {
    this.world = world;
    this.number = number;
    this.id = NodeId.parse(String.format("%032x", number + 1));
  }

  NodeId id() {
    return id;
  }

  int number() {
    return number;
  }

  boolean isRunning() {
    return isRunning;
  }

  void store(long chunk, Replica replica) {
    drop(chunk);
    replicas.put(chunk, replica);
  }

  void drop(long chunk) {
    replicas.remove(chunk);
    writing.remove(chunk);
    if (index.remove(chunk) != null) {
      version++;
    }
  }

  void damageReplica(long chunk) {
    world.trace.log(() -> this + " has damage in chunk " + chunk);
    replicas.computeIfPresent(chunk, (same, old) -> new Replica(old.entries, true));
  }

  void damageIndex() {
    world.trace.log(() -> this + " has a damaged index");
    isIndexDamaged = true;
  }

  void purge() {
    index.replaceAll(
        (chunk, all) -> all.stream().filter(one -> !world.erased.contains(one)).toList());
  }

  /** Discards a damaged index, publishes the file that is being written, and begins the next. */
  void indexStep() {
    if (!isRunning) {
      return;
    }
    if (isIndexDamaged) {
      isIndexDamaged = false;
      index.clear();
      version++;
    }
    publish(Integer.MAX_VALUE);
    replicas.keySet().stream()
        .filter(chunk -> !index.containsKey(chunk))
        .limit(3)
        .forEach(writing::add);
  }

  private void publish(int maxEntries) {
    for (long chunk : writing) {
      index.put(chunk, replicas.get(chunk).entries.stream().limit(maxEntries).toList());
      version++;
    }
    writing.clear();
  }

  void indexAll() {
    do {
      indexStep();
    } while (!writing.isEmpty());
  }

  void kill() {
    world.trace.log(() -> this + " is killed");
    isRunning = false;
  }

  void restart() {
    isRunning = true;
    if (world.rule.keepsTornFiles()) {
      publish(1);
    }
    writing.clear();
    if (world.random.nextInt(4) == 0) {
      world.trace.log(() -> this + " has lost its index");
      index.clear();
    }
    version = world.rule.versionAfterRestart(version);
  }

  Optional<Replica> readable(long chunk) {
    return Optional.ofNullable(replicas.get(chunk)).filter(one -> isRunning && !one.isDamaged);
  }

  /** Answers a lookup; empty if the index is damaged. */
  Optional<Answer> lookUp(int key, ValueSearch search, long knownVersion) {
    if (isIndexDamaged) {
      return Optional.empty();
    }
    BitSet covered = new BitSet();
    for (long chunk : index.keySet()) {
      covered.set((int) chunk);
    }
    return Optional.of(
        new Answer(
            new Coverage(version, covered).updateFrom(knownVersion),
            world.rule.scan(search, (chunk, from) -> hits(key, search.isBackward(), chunk, from))));
  }

  private Iterator<IndexScan.Hit<LogEntry>> hits(
      int key, boolean isBackward, long chunk, long from) {
    Deque<IndexScan.Hit<LogEntry>> hits = new ArrayDeque<>();
    for (List<LogEntry> log :
        (isBackward ? index.headMap(chunk, true) : index.tailMap(chunk)).values()) {
      for (LogEntry entry : log) {
        if (entry.key() == key && (entry.chunk() != chunk || entry.index() >= from)) {
          hits.add(
              new IndexScan.Hit<>(entry.chunk(), entry.index(), entry.bytes(), () -> read(entry)));
        }
      }
    }
    return isBackward ? hits.descendingIterator() : hits.iterator();
  }

  private Optional<LogEntry> read(LogEntry entry) {
    if (replicas.get(entry.chunk()).isDamaged) {
      throw new DamagedEntryException(0, "simulated damage");
    }
    return Optional.of(entry).filter(one -> !world.erased.contains(one));
  }

  @Override
  public String toString() {
    return "node " + number;
  }
}
