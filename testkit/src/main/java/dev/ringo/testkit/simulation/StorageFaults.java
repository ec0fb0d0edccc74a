package dev.ringo.testkit.simulation;

import dev.ringo.replica.memory.Promises;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.Set;

/**
 * Makes a node lose acknowledged writes while one replica lags and an intact one is down. This is
 * the scenario in which Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage"
 * (FAST 2018), show that a truncated log and a lagging one form a majority and overwrite committed
 * entries. Owners and replicas move, and nodes restart, meanwhile.
 */
final class StorageFaults {

  enum Kind {
    /** A data file is cut between two writes. */
    LOST_TAIL,
    /** A data file is replaced by an earlier copy. */
    OLDER_FILE,
    /** The whole directory is replaced by an earlier copy, which the node cannot notice. */
    ROLLED_BACK_DIRECTORY
  }

  private static final int REPLICAS = 3;

  private final World world;
  private final Chunk chunk;
  private final Kind kind;
  private Node faulty;
  private Node intact;
  private Node lagging;
  private int copiedEvents;
  private List<Promises.Fact> copiedPromises;

  StorageFaults(World world, Kind kind) {
    this.world = world;
    this.chunk = world.chunks.get(0);
    this.kind = kind;
  }

  /** Returns a world with an open chunk or a table's partition on durable nodes. */
  static Scenario scenarioOf(Scenario drawn) {
    return new Scenario(
        Math.min(drawn.nodes(), 5),
        1,
        REPLICAS,
        100,
        drawn.network(),
        drawn.persistMillis(),
        drawn.clients(),
        drawn.idleMillis(),
        1,
        20,
        0,
        drawn.faultMillis(),
        2_000 + drawn.millis() / 2,
        0,
        drawn.ofTables());
  }

  void start() {
    within(100, this::stopOneReplica);
  }

  private void within(int millis, Runnable fault) {
    world.timeline.schedule(
        world.random.nextInt(1, millis),
        () -> "the storage fault proceeds",
        () -> {
          if (!world.isHealed()) {
            fault.run();
          }
        });
  }

  private void stopOneReplica() {
    boolean isInPlace =
        chunk.isCreated()
            && Set.copyOf(chunk.ledger.replicas().members().stream().map(ReplicaId::node).toList())
                .equals(Set.copyOf(chunk.targetNodes()));
    if (!isInPlace) {
      start();
      return;
    }
    List<NodeId> holders = world.pick(chunk.targetNodes(), REPLICAS);
    faulty = world.node(holders.get(0));
    intact = world.node(holders.get(1));
    lagging = world.node(holders.get(2));
    copiedEvents = faulty.replicaOf(chunk).events();
    copiedPromises = faulty.promises().facts();
    within(
        100,
        () -> {
          crash(lagging);
          within(600, () -> world.stopOwnersOn(world.pick(world.nodes)));
          within(1_000, this::loseWrites);
        });
  }

  private void loseWrites() {
    crash(faulty);
    crash(intact);
    world.trace.log(() -> faulty + " has a storage fault: " + kind);
    SimulatedReplica replica = faulty.replicaOf(chunk);
    if (kind == Kind.ROLLED_BACK_DIRECTORY) {
      world.counters.count(Counter.ROLLED_BACK_DIRECTORIES);
      chunk.ledger.allowFork();
      faulty.restorePromises(copiedPromises);
      replica.rollBack(copiedEvents, false);
    } else {
      world.counters.count(Counter.ROLLED_BACK_FILES);
      int kept =
          kind == Kind.OLDER_FILE ? copiedEvents : world.random.nextInt(replica.events() + 1);
      replica.rollBack(kept, world.rules.keepsHighWaterMarks());
    }
    within(200, faulty::restart);
    within(200, lagging::restart);
    within(1_500, intact::restart);
    within(1_500, () -> world.stopOwnersOn(world.pick(world.nodes)));
    within(3_000, chunk::rebalance);
    within(
        3_000,
        () -> {
          Node node = world.pick(world.nodes);
          crash(node);
          within(300, node::restart);
        });
    if (replica.isUnreadable()) {
      quarantineOnceTheOthersAnswer();
    }
  }

  private void quarantineOnceTheOthersAnswer() {
    if (faulty.isUp() && intact.isUp() && lagging.isUp()) {
      faulty.drop(chunk, faulty.replicaOf(chunk).log());
    } else {
      world.timeline.schedule(
          world.random.nextInt(1, 300),
          () -> faulty + " asks for the other replicas",
          this::quarantineOnceTheOthersAnswer);
    }
  }

  private void crash(Node node) {
    world.trace.log(() -> node + " crashes");
    world.counters.count(Counter.CRASHES);
    world.stopOwnersOn(node);
    node.crash(false);
  }
}
