package dev.ringo.testkit.simulation;

import dev.ringo.lookup.Candidates;
import dev.ringo.lookup.CoverageCache;
import dev.ringo.lookup.IndexScan;
import dev.ringo.lookup.NodeHits;
import dev.ringo.lookup.ValuePage;
import dev.ringo.lookup.ValueSearch;
import dev.ringo.lookup.ValueSearch.Mode;
import dev.ringo.ring.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * A simulated domain of tiny chunks, whose clients get keys through the nodes' indexes. Meanwhile
 * chunks are sealed, moved, expired, damaged, repaired and left incomplete; keys are erased;
 * indexes lag, break and are killed in mid-write; and nodes and messages fail.
 *
 * <p>{@link SimulatedGet} checks each answer. At the end all faults are healed, and gets have to
 * succeed without reading any sealed chunk directly.
 */
final class LookupWorld {

  /** The rules that a test may break. */
  interface Rule {
    Rule PRODUCTION = new Rule() {};

    default CoverageCache newCache() {
      return new CoverageCache();
    }

    default NodeHits<LogEntry> scan(ValueSearch search, IndexScan.KeyEntries<LogEntry> entries) {
      return IndexScan.run(search, entries);
    }

    default boolean mayBeIncomplete(ValuePage<LogEntry> page, Mode mode) {
      return page.mayBeIncomplete(mode);
    }

    default long versionAfterRestart(long lastVersion) {
      return lastVersion + 1;
    }

    /** Whether a restarted node keeps a partly written index file. */
    default boolean keepsTornFiles() {
      return false;
    }
  }

  /** An acknowledged entry. */
  record LogEntry(long chunk, long index, int key, int bytes) {}

  static final int KEYS = 8;
  private static final int FAULTY_MILLIS = 2_000;
  private static final int MAX_NODES = 6;

  final SplittableRandom random;
  final Rule rule;
  final Timeline timeline;
  final Network network;
  final Trace trace;
  final List<LookupNode> nodes = new ArrayList<>();

  /** All acknowledged entries, by chunk. The last chunk is open. */
  final List<List<LogEntry>> chunks = new ArrayList<>();

  final Set<LogEntry> erased = new HashSet<>();
  final Set<Long> expired = new HashSet<>();

  /** The readable length of each incomplete chunk. No index covers it. */
  final Map<Long, Integer> incomplete = new HashMap<>();

  /** The chunks that have ever been incomplete. */
  final Set<Long> doubted = new HashSet<>();

  /** The intact contents of each sealed chunk. */
  private final List<LookupNode.Replica> sealed = new ArrayList<>();

  private final List<CoverageCache> clients;
  private boolean isHealed;

  private LookupWorld(long seed, Rule rule, Trace trace) {
    this.random = new SplittableRandom(seed);
    this.rule = rule;
    this.trace = trace;
    this.timeline = new Timeline(trace);
    int size = random.nextInt(1, MAX_NODES + 1);
    this.network =
        new Network(random, size, Network.FaultRates.draw(random), timeline, new Counters());
    this.clients = List.of(rule.newCache(), rule.newCache());
    for (int node = 0; node < size; node++) {
      nodes.add(new LookupNode(this, node));
    }
  }

  /** Runs a world, and returns the violation if there was one. */
  static Optional<String> run(long seed, Rule rule, Trace trace) {
    try {
      new LookupWorld(seed, rule, trace).run();
      return Optional.empty();
    } catch (Violation e) {
      return Optional.of(e.getMessage());
    }
  }

  private void run() {
    chunks.add(new ArrayList<>());
    // Some worlds begin with many chunks and no index, as after its loss.
    for (int puts = random.nextInt(4) == 0 ? 300 : 0; puts > 0; puts--) {
      put(randomKey());
    }
    repeat(40, "a put", () -> put(randomKey()));
    repeat(80, "a get", () -> get(pick(clients), randomKey(), pick(List.of(Mode.values()))));
    repeat(60, "a chunk changes", this::changeChunk);
    repeat(200, "a fault", this::injectFault);
    nodes.forEach(node -> repeat(30, node + " indexes", node::indexStep));
    while (timeline.now() < FAULTY_MILLIS) {
      timeline.step();
    }
    heal();
    for (Mode mode : Mode.values()) {
      SimulatedGet get = get(pick(clients), randomKey(), mode);
      drain();
      Violation.unless(get.isAnswered(), "a get succeeds once all faults are healed");
      Violation.unless(get.directReads() == 0, "indexed chunks are not read directly");
    }
  }

  private void drain() {
    while (timeline.size() > 0) {
      timeline.step();
    }
  }

  private void repeat(int maxMillis, String description, Runnable action) {
    timeline.schedule(
        random.nextInt(1, maxMillis),
        () -> description,
        () -> {
          if (!isHealed) {
            action.run();
            repeat(maxMillis, description, action);
          }
        });
  }

  <T> T pick(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }

  /** Low keys have many values, and high ones few or none. */
  private int randomKey() {
    return random.nextInt(1 + random.nextInt(KEYS));
  }

  private SimulatedGet get(CoverageCache client, int key, Mode mode) {
    SimulatedGet get = new SimulatedGet(this, client, key, mode);
    get.start(Math.max(1, chunks.size() - random.nextInt(2) * random.nextInt(5)));
    return get;
  }

  /** Returns a client's view of the nodes, which is unreliable until the faults are healed. */
  Candidates candidates() {
    List<NodeId> responsive = new ArrayList<>();
    List<NodeId> slow = new ArrayList<>();
    for (LookupNode node : nodes) {
      if (node.isRunning() || random.nextBoolean()) {
        (!isHealed && random.nextInt(20) == 0 ? slow : responsive).add(node.id());
      }
    }
    Optional<NodeId> local = Optional.of(nodes.get(0).id()).filter(responsive::contains);
    local.ifPresent(responsive::remove);
    return new Candidates(local, responsive, slow);
  }

  private void put(int key) {
    int number = chunks.size() - 1;
    List<LogEntry> open = chunks.get(number);
    int bytes = random.nextInt(10) == 0 ? random.nextInt(1, 100) : random.nextInt(1, 4);
    open.add(new LogEntry(number, open.size() + 1L, key, bytes));
    if (random.nextInt(3) == 0) {
      trace.log(() -> "chunk " + number + " is sealed");
      sealed.add(new LookupNode.Replica(List.copyOf(open), false));
      chunks.add(new ArrayList<>());
      if (random.nextInt(8) == 0) {
        trace.log(() -> "chunk " + number + " is incomplete");
        incomplete.put((long) number, random.nextInt(open.size() + 1));
        doubted.add((long) number);
        later("the replicas of chunk " + number + " return", () -> close(number));
      } else {
        close(number);
      }
    }
  }

  private void close(int chunk) {
    incomplete.remove((long) chunk);
    for (int replica = 0; replica < 3; replica++) {
      pick(nodes).store(chunk, sealed.get(chunk));
    }
  }

  private void changeChunk() {
    if (sealed.isEmpty()) {
      return;
    }
    int chunk = random.nextInt(sealed.size());
    if (incomplete.containsKey((long) chunk)) {
      return;
    }
    switch (random.nextInt(12)) {
      case 0 -> {
        trace.log(() -> "chunk " + chunk + " expires");
        expired.add((long) chunk);
        nodes.forEach(node -> later(node + " drops chunk " + chunk, () -> node.drop(chunk)));
      }
      case 1 -> erase(random.nextInt(KEYS));
      case 3, 4 -> {
        LookupNode node = pick(nodes);
        node.damageReplica(chunk);
        later(node + " repairs chunk " + chunk, () -> node.store(chunk, sealed.get(chunk)));
      }
      default -> {
        trace.log(() -> "chunk " + chunk + " moves");
        pick(nodes).drop(chunk);
        pick(nodes).store(chunk, sealed.get(chunk));
      }
    }
  }

  private void later(String description, Runnable action) {
    timeline.schedule(random.nextInt(1, 400), () -> description, action);
  }

  private void erase(int key) {
    trace.log(() -> "key " + key + " is erased");
    entriesOf(key).forEach(erased::add);
    nodes.forEach(node -> later(node + " purges its index", node::purge));
  }

  Stream<LogEntry> entriesOf(int key) {
    return chunks.stream().flatMap(List::stream).filter(entry -> entry.key() == key);
  }

  private void injectFault() {
    LookupNode node = pick(nodes);
    if (random.nextInt(4) == 0) {
      node.damageIndex();
    } else if (node.isRunning()) {
      node.kill();
      later(node + " restarts", node::restart);
    }
  }

  private void heal() {
    isHealed = true;
    network.heal();
    drain();
    trace.log(() -> "all faults are healed");
    nodes.forEach(LookupNode::indexAll);
  }
}
