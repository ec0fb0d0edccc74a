package dev.ringo.testkit.simulation;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaSet;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * A simulated world from a seed. It suffers all faults that the design promises to survive, then it
 * is healed and has to settle. Without clocks and threads, a seed always gives the same steps.
 */
public final class Simulation {

  private static final int SHARDING_MILLIS = 60;
  private static final int SETTLE_MILLIS = 30_000;
  private static final int MAX_DUE = 5_000;
  private static final int LONG_PARTITIONS_ONE_IN = 11;
  private static final int CONDITIONS_ONE_IN = 13;
  private static final int COUNT_CHANGES_ONE_IN = 17;
  private static final int STORAGE_FAULTS_ONE_IN = 10;

  private final long seed;
  private final World world;
  private final List<Writer> writers = new ArrayList<>();
  private final List<Reader> readers = new ArrayList<>();
  private Optional<ConditionalWriters> conditional = Optional.empty();

  private Simulation(long seed, Rules rules, UnaryOperator<Scenario> change, Trace trace) {
    this.seed = seed;
    SplittableRandom random = new SplittableRandom(seed);
    Scenario scenario = change.apply(Scenario.draw(random, seed));
    world = new World(random, scenario, rules, trace);
    trace.log(() -> "seed " + seed + ": " + scenario);
    for (int i = 0; i < scenario.nodes(); i++) {
      NodeId id = new NodeId(new RingPosition(random.nextLong(), i));
      world.add(new Node(world, i, id, world.chance(scenario.durablePercent())));
    }
    for (int i = 0; i < scenario.chunks(); i++) {
      DomainName name = DomainName.of("d");
      int nrepl = scenario.replicas() - 1;
      ChunkInfo info =
          scenario.ofTables()
              ? ChunkInfo.ofTable(name, i, nrepl, scenario.chunks())
              : new ChunkInfo(name, i, nrepl, false, false, 1);
      Chunk chunk = new Chunk(world, info);
      world.chunks.add(chunk);
      chunk.rebalance();
      for (int client = 0; client < scenario.clients(); client++) {
        writers.add(new Writer(world, chunk, client));
        readers.add(new Reader(world, chunk, client));
      }
    }
  }

  static SimulationReport run(long seed, Rules rules, Trace trace) {
    if (seed % STORAGE_FAULTS_ONE_IN == 0) {
      StorageFaults.Kind[] kinds = StorageFaults.Kind.values();
      return runStorageFault(kinds[Math.floorMod(seed, kinds.length)], seed, rules, trace);
    }
    if (seed % CONDITIONS_ONE_IN == 0) {
      return runConditionalPuts(seed, rules, trace);
    }
    if (seed % COUNT_CHANGES_ONE_IN == 0) {
      return runCountChanges(seed, rules, trace);
    }
    return seed % LONG_PARTITIONS_ONE_IN == 0
        ? runLongPartitions(seed, rules, trace)
        : new Simulation(seed, rules, UnaryOperator.identity(), trace).run();
  }

  static SimulationReport runStorageFault(
      StorageFaults.Kind kind, long seed, Rules rules, Trace trace) {
    Simulation simulation = new Simulation(seed, rules, StorageFaults::scenarioOf, trace);
    simulation.world.storageFault = Optional.of(kind);
    return simulation.run();
  }

  static SimulationReport runLongPartitions(long seed, Rules rules, Trace trace) {
    Simulation simulation = new Simulation(seed, rules, LongPartitions::scenarioOf, trace);
    simulation.world.hasLongPartitions = true;
    return simulation.run();
  }

  /** Runs a domain of several chunks with {@link ConditionalWriters}. */
  static SimulationReport runConditionalPuts(long seed, Rules rules, Trace trace) {
    Simulation simulation = new Simulation(seed, rules, LongPartitions::scenarioOf, trace);
    simulation.world.hasLongPartitions = seed % 2 == 0;
    simulation.conditional = Optional.of(new ConditionalWriters(simulation.world));
    return simulation.run();
  }

  /** Runs the world of a seed with {@link CountChanges}. */
  static SimulationReport runCountChanges(long seed, Rules rules, Trace trace) {
    Simulation simulation = new Simulation(seed, rules, UnaryOperator.identity(), trace);
    simulation.world.counts = Optional.of(new CountChanges(simulation.world));
    simulation.world.chunks.forEach(Chunk::rebalance);
    return simulation.run();
  }

  /** Runs the world of a seed with some changes. */
  static SimulationReport runWith(UnaryOperator<Scenario> change, long seed, Rules rules) {
    return new Simulation(seed, rules, change, Trace.off()).run();
  }

  private SimulationReport run() {
    Optional<String> failure = Optional.empty();
    try {
      begin();
      stepUntil(world.scenario.millis());
      heal();
      settle();
      conditional.ifPresent(ConditionalWriters::check);
    } catch (RuntimeException e) {
      failure = Optional.of(e instanceof Violation ? e.getMessage() : describe(e));
    }
    failure.ifPresent(message -> world.trace.log(() -> "BROKEN: " + message));
    return new SimulationReport(seed, failure, world.timeline.now(), world.counters);
  }

  private static String describe(RuntimeException e) {
    return e + " at " + e.getStackTrace()[0];
  }

  private void begin() {
    for (Chunk chunk : world.chunks) {
      for (int creator = 0; creator < world.scenario.creators(); creator++) {
        Node node = world.pick(world.nodes);
        world.timeline.schedule(
            world.random.nextInt(world.scenario.creationMillis()),
            () -> "a creator comes to " + node,
            () -> {
              if (node.isUp()) {
                SimulatedOwner.start(world, chunk, node, true);
              }
            });
      }
    }
    writers.forEach(Writer::start);
    readers.forEach(Reader::start);
    conditional.ifPresent(ConditionalWriters::start);
    world.counts.ifPresent(CountChanges::scheduleNext);
    if (world.hasLongPartitions) {
      new LongPartitions(world).scheduleNext();
    } else if (world.storageFault.isPresent()) {
      new StorageFaults(world, world.storageFault.get()).start();
    } else {
      new Faults(world).scheduleNext();
    }
    scheduleSharding();
  }

  /** Periodically starts owners for chunks that have none, like Cluster Sharding. */
  private void scheduleSharding() {
    world.timeline.schedule(
        SHARDING_MILLIS,
        () -> "sharding allocates the owners",
        () -> {
          world.chunks.forEach(this::allocate);
          scheduleSharding();
        });
  }

  private void allocate(Chunk chunk) {
    List<Node> up = world.nodes.stream().filter(Node::isUp).toList();
    chunk.owners.forEach(owner -> up.forEach(node -> reconcile(chunk, node, owner)));
    List<Node> inside = up.stream().filter(node -> !node.isExpelled()).toList();
    boolean unowned = chunk.owners.stream().allMatch(owner -> owner.node().isExpelled());
    if (unowned && !inside.isEmpty()) {
      SimulatedOwner.start(
          world, chunk, world.pick(inside), !chunk.isCreated() || world.chance(20));
    }
  }

  private void reconcile(Chunk chunk, Node node, SimulatedOwner owner) {
    SimulatedReplica replica = node.replicaOf(chunk);
    if (replica.log().exists() && !replica.isUnreadable() && world.chance(20)) {
      Epoch promised = replica.log().promised();
      ReplicaId self = replica.log().self();
      LogPosition forced = replica.log().replicaSet().forcedIn(replica.log().log());
      world.ask(
          node,
          owner.node(),
          () -> "reconcile " + replica,
          at -> owner.input(() -> owner.reconcile(self, promised, forced)));
    }
  }

  private void stepUntil(long time) {
    while (world.timeline.now() < time) {
      world.counters.count(Counter.STEPS);
      world.timeline.step();
      Violation.unless(world.timeline.size() < MAX_DUE, "messages do not pile up");
    }
  }

  private void heal() {
    world.trace.log(() -> "all faults are healed");
    world.heal();
    for (Node node : world.nodes) {
      node.full(false);
      if (node.isExpelled() && node.isUp()) {
        world.stopOwnersOn(node);
        node.crash(!world.hasLongPartitions);
      }
      node.restart();
    }
    world.chunks.forEach(Chunk::rebalance);
  }

  private void settle() {
    long deadline = world.timeline.now() + SETTLE_MILLIS;
    String reason = unsettled();
    while (!reason.isEmpty()) {
      Violation.unless(world.timeline.now() < deadline, "a healed world settles", reason);
      stepUntil(world.timeline.now() + SHARDING_MILLIS);
      reason = unsettled();
    }
  }

  /** Returns the reason why the world is not settled yet, or an empty text. */
  private String unsettled() {
    if (world.chunks.stream().anyMatch(Chunk::hasOutvotedEntries)) {
      return "outvoted entries are not quarantined";
    }
    if (!writers.stream().allMatch(Writer::isDone)
        || !conditional.stream().allMatch(ConditionalWriters::areDone)) {
      return "a writer waits";
    }
    if (!readers.stream().allMatch(Reader::foundAll)) {
      return "a reader has not found all that was acknowledged";
    }
    return world.chunks.stream().allMatch(this::isComplete) ? "" : "not all replicas are complete";
  }

  private boolean isComplete(Chunk chunk) {
    if (chunk.ledger.isForkedAfterSeal()) {
      return chunk.targetNodes().stream()
          .map(node -> world.node(node).replicaOf(chunk).log())
          .allMatch(replica -> replica.isClosed() && chunk.ledger.isIn(replica.log()));
    }
    ReplicaSet replicas = chunk.ledger.replicas();
    Set<NodeId> nodes =
        replicas.members().stream().map(ReplicaId::node).collect(Collectors.toUnmodifiableSet());
    return nodes.equals(Set.copyOf(chunk.targetNodes()))
        && replicas.members().stream().allMatch(replica -> isComplete(chunk, replica));
  }

  private boolean isComplete(Chunk chunk, ReplicaId replica) {
    Node node = world.nodeOf(replica);
    return node.has(chunk, replica)
        && chunk.ledger.isIn(node.replicaOf(chunk).log().log())
        && node.replicaOf(chunk).log().committed() == chunk.ledger.committed();
  }
}
