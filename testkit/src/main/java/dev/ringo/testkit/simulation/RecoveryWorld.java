package dev.ringo.testkit.simulation;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaLog;
import dev.ringo.replication.ReplicaSetAt;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * A table's partition that loses most of its replicas, while messages are lost and owners restart.
 *
 * <pre>
 *   split ──> an operator forgets the majority ──> new nodes join
 * </pre>
 *
 * The forgotten majority keeps writing, and never returns. A {@link Simulation} cannot cover this,
 * because it never allows a committed entry to be lost.
 */
final class RecoveryWorld {

  static final DomainName TABLE = DomainName.of("t");

  private static final int SURVIVORS = 0;
  private static final int LOST = 1;
  private static final int SPARE = 2;
  private static final int TICK_MILLIS = 40;
  private static final int SETTLE_MILLIS = 120_000;

  final SplittableRandom random;
  final Timeline timeline;
  final ChunkInfo info;
  final boolean waitsForAbsentNodes;

  /** In the order of preference for replicas. */
  final List<RecoveryNode> nodes = new ArrayList<>();

  private final Network network;
  private final List<RecoveryOwner> owners = new ArrayList<>();

  /** The keys of all acknowledged writes, by version. */
  private final Map<Long, String> acknowledged = new HashMap<>();

  /** The writes that must survive: those on all replicas, and those after the recovery. */
  private final Map<Long, String> durable = new HashMap<>();

  private boolean hasRecovered;
  private boolean isWriting = true;
  private int keys;

  private RecoveryWorld(long seed, Trace trace) {
    random = new SplittableRandom(seed);
    timeline = new Timeline(trace);
    int replicas = 3 + 2 * random.nextInt(3);
    info = ChunkInfo.ofTable(TABLE, 0, replicas - 1, 1);
    waitsForAbsentNodes = random.nextBoolean();
    int size = replicas + random.nextInt(4);
    network = new Network(random, size, Network.FaultRates.draw(random), timeline, new Counters());
    for (int i = 0; i < size; i++) {
      RecoveryNode node = new RecoveryNode(i);
      node.side = i < replicas ? SURVIVORS : SPARE;
      nodes.add(random.nextInt(i + 1), node);
    }
  }

  /** Runs the world of a seed, and returns the invariant that was violated, if any. */
  static Optional<String> run(long seed, Trace trace) {
    try {
      new RecoveryWorld(seed, trace).run();
      return Optional.empty();
    } catch (RuntimeException e) {
      return Optional.of(
          e instanceof Violation ? e.getMessage() : e + " at " + e.getStackTrace()[0]);
    }
  }

  private void run() {
    owners.add(new RecoveryOwner(this, on(SURVIVORS).get(0)));
    tick();
    settle("the table is created");
    durable.putAll(acknowledged);
    runFor(300);

    int survivors = 1 + random.nextInt(info.replicationFactor() / 2);
    on(SURVIVORS).stream().skip(survivors).forEach(node -> node.side = LOST);
    owners.add(new RecoveryOwner(this, on(LOST).get(0)));
    for (RecoveryNode lost : on(LOST)) {
      runFor(600);
      Violation.unless(!hasRecovered, "a table waits until all lost replicas are forgotten");
      lost.wasForgotten = true;
    }
    if (random.nextBoolean()) {
      settle("a table continues from the remaining replicas");
    }
    on(SPARE).forEach(node -> node.side = SURVIVORS);
    runFor(800);

    owners.remove(1).stepDown();
    settle("a table gets all its replicas back");
    placement(SURVIVORS).forEach(this::checkDurable);
  }

  private void tick() {
    for (RecoveryOwner owner : owners) {
      if (random.nextInt(40) == 0) {
        owner.stepDown();
      }
      owner.tick();
    }
    timeline.schedule(TICK_MILLIS, () -> "the owners tick", this::tick);
  }

  private void runFor(int maxMillis) {
    long end = timeline.now() + random.nextInt(maxMillis);
    await("time passes", () -> timeline.now() >= end);
  }

  private void await(String invariant, BooleanSupplier condition) {
    long deadline = timeline.now() + SETTLE_MILLIS;
    while (!condition.getAsBoolean()) {
      Violation.unless(timeline.now() < deadline, invariant);
      timeline.step();
    }
  }

  /** Waits until the survivors' side has committed a new write, and its replicas are in place. */
  private void settle(String invariant) {
    List<RecoveryNode> holders = placement(SURVIVORS);
    RecoveryNode first = holders.get(0);
    long before = first.table.entries();
    await(invariant, () -> first.table.entries() != before);
    isWriting = false;
    await(invariant, () -> holders.stream().allMatch(node -> isInSync(node, holders)));
    isWriting = true;
  }

  private static boolean isInSync(RecoveryNode node, List<RecoveryNode> holders) {
    ReplicaLog log = node.log;
    return log.exists()
        && log.committed() == log.log().last()
        && log.log().equals(holders.get(0).log.log())
        && log.replicaSet().replicas().members().size() == holders.size()
        && log.replicaSet().replicas().contains(log.self());
  }

  private void checkDurable(RecoveryNode node) {
    Violation.unless(node.table.isComplete(), "a replica in sync can be read");
    durable.forEach(
        (version, key) ->
            Violation.unless(
                node.table
                    .get(key.getBytes(StandardCharsets.UTF_8), Long.MAX_VALUE)
                    .filter(entry -> entry.version() == version)
                    .isPresent(),
                "a recovery keeps what the survivors have",
                key));
  }

  Optional<String> nextKey() {
    return isWriting ? Optional.of("key " + ++keys) : Optional.empty();
  }

  void onServing(ReplicaSetAt replicas) {
    hasRecovered |= isRecovered(replicas);
  }

  private static boolean isRecovered(ReplicaSetAt replicas) {
    return !replicas.forced().equals(LogPosition.ORIGIN);
  }

  void acknowledge(String key, long version, ReplicaSetAt replicas) {
    Violation.unless(acknowledged.put(version, key) == null, "versions never repeat", version);
    if (isRecovered(replicas)) {
      durable.put(version, key);
    }
  }

  RecoveryNode node(NodeId id) {
    return nodes.stream().filter(node -> node.id.equals(id)).findFirst().orElseThrow();
  }

  List<RecoveryNode> on(int side) {
    return nodes.stream().filter(node -> node.side == side).toList();
  }

  List<RecoveryNode> placement(int side) {
    return on(side).stream().limit(info.replicationFactor()).toList();
  }

  void send(RecoveryNode from, RecoveryNode to, Object message, Runnable deliver) {
    if (from.side == to.side) {
      network.send(
          from.index,
          to.index,
          () -> "n" + from.index + " to n" + to.index + ": " + message,
          deliver);
    }
  }
}
