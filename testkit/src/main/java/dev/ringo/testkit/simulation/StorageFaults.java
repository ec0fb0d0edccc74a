package dev.ringo.testkit.simulation;

import dev.ringo.ring.NodeId;
import java.util.List;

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
    /** The whole directory is replaced by a copy from before its last checkpoint. */
    DETECTED_ROLLBACK,
    /** The whole directory is replaced by an earlier copy, which the node cannot notice. */
    UNDETECTED_ROLLBACK
  }

  private static final int REPLICAS = 3;

  private final World world;
  private final Chunk chunk;
  private final Kind kind;
  private Node faulty;
  private Node intact;
  private Node lagging;
  private Node.Backup backup;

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
    world.after(1, millis, fault);
  }

  private void stopOneReplica() {
    if (!chunk.isInPlace()) {
      start();
      return;
    }
    List<NodeId> holders = world.pick(chunk.state().nodes(), REPLICAS);
    faulty = world.node(holders.get(0));
    intact = world.node(holders.get(1));
    lagging = world.node(holders.get(2));
    backup = faulty.backup();
    within(
        100,
        () -> {
          lagging.crash(false);
          within(600, () -> backup = faulty.backup());
          within(600, () -> world.stopOwnersOn(world.pick(world.nodes)));
          within(1_000, this::loseWrites);
        });
  }

  private void loseWrites() {
    intact.crash(false);
    if (kind == Kind.LOST_TAIL) {
      faulty.crash(false);
      faulty.replicaOf(chunk).loseTail(backup.journals().get(chunk).size());
    } else {
      faulty.rollBack(backup, kind == Kind.DETECTED_ROLLBACK);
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
          node.crash(false);
          within(300, node::restart);
        });
  }
}
