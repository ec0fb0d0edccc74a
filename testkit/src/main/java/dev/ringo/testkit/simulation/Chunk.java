package dev.ringo.testkit.simulation;

import dev.ringo.format.EntryId;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ReplicaSet;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A chunk of the simulated world: its live owners, and the checker's knowledge of it. */
final class Chunk {

  private final World world;
  final ChunkInfo info;
  final ChunkId id;
  final Ledger ledger = new Ledger();
  final List<SimulatedOwner> owners = new ArrayList<>();
  private List<NodeId> targetNodes = List.of();
  private int nextEntry;

  /** Whether any owner has ever claimed the chunk. */
  boolean isClaimed;

  /** Whether any owner has ever suspended the chunk. */
  boolean wasSuspended;

  Chunk(World world, ChunkInfo info) {
    this.world = world;
    this.info = info;
    this.id = info.id();
  }

  /** Returns a number that no other entry of the chunk has. */
  int nextEntry() {
    return ++nextEntry;
  }

  /** Whether only the rollover of the previous chunk creates this one. */
  boolean isSuccessor() {
    return world.scenario.sealAfter() > 0 && info.number() > 0;
  }

  /** Returns the chunk before a successor. */
  Chunk previous() {
    return world.chunks.get((int) info.number() - 1);
  }

  /** Whether a later chunk of the domain has acknowledged an entry. */
  boolean isOvertaken() {
    return world.chunks.stream()
        .skip(info.number() + 1)
        .anyMatch(later -> later.isSuccessor() && !later.ledger.acknowledged().isEmpty());
  }

  /** Whether acknowledged entries await their quarantine. Checks that they still exist. */
  boolean hasOutvotedEntries() {
    Set<EntryId> missing = ledger.outvoted();
    if (missing.isEmpty()) {
      return false;
    }
    stored(node -> true).forEach(replica -> replica.idsAfter(0).forEach(missing::remove));
    Violation.unless(missing.isEmpty(), "acknowledged entries are never discarded", missing);
    return true;
  }

  boolean isCreated() {
    return ledger.replicas() != null;
  }

  /** Whether any node has a replica, even a node outside the cluster. */
  boolean isKnown() {
    return world.nodes.stream().anyMatch(node -> node.replicaOf(this).log().exists());
  }

  /** Returns the nodes that should hold the replicas now. */
  List<NodeId> targetNodes() {
    return world
        .counts
        .map(counts -> targetNodes.stream().limit(counts.count()).toList())
        .orElse(targetNodes);
  }

  /**
   * Returns the nodes in order of preference. If the count is fixed, these are only the targets.
   */
  List<NodeId> preferredNodes() {
    return targetNodes;
  }

  /** Chooses other nodes for the replicas, as after a change of the ring. */
  void rebalance() {
    List<NodeId> nodes =
        world.nodes.stream().filter(node -> !node.isRetired()).map(Node::id).toList();
    int count = world.counts.isPresent() ? nodes.size() : world.scenario.replicas();
    targetNodes = world.pick(nodes, Math.min(count, nodes.size()));
  }

  private Stream<SimulatedReplica> stored(Predicate<Node> nodes) {
    return world.nodes.stream()
        .filter(node -> !node.isRetired() && nodes.test(node))
        .filter(node -> !node.isExpelled() || world.hasLongPartitions)
        .map(node -> node.replicaOf(this))
        .filter(replica -> replica.log().exists());
  }

  /**
   * Checks that some replica still has all committed entries. Call it after a replica was lost or
   * truncated.
   */
  void checkHeld() {
    Violation.unless(
        !isCreated()
            || ledger.mayFork()
            || stored(node -> true).anyMatch(replica -> ledger.isIn(replica.log().log())),
        "what is committed is on some replica");
  }

  /**
   * Whether the chunk survives the loss of some stores. Each replica set that is or may become
   * current must keep a replica that has all committed entries and is in its own set; for tables,
   * it must keep a majority. Ringo does not promise to survive a greater loss.
   */
  boolean survivesLossOf(Set<Node> lost) {
    if (isSuccessor() && !isClaimed) {
      return true;
    }
    return isCreated()
        && Stream.concat(Stream.of(ledger.replicas()), ledger.proposed().stream())
            .allMatch(replicaSet -> survivesLossOf(lost, replicaSet));
  }

  private boolean survivesLossOf(Set<Node> lost, ReplicaSet replicaSet) {
    List<SimulatedReplica> survivors =
        stored(node -> !lost.contains(node))
            .filter(replica -> replicaSet.contains(replica.log().self()))
            .toList();
    return world.scenario.ofTables()
        ? survivors.size() >= replicaSet.majority()
        : survivors.stream().anyMatch(this::isComplete);
  }

  private boolean isComplete(SimulatedReplica replica) {
    // The next reply from a full node may exclude its replica.
    return replica.log().replicaSet().replicas().contains(replica.log().self())
        && !replica.node().isFull()
        && ledger.isIn(replica.log().log())
        && owners.stream().noneMatch(owner -> owner.excuses(replica.node()::equals));
  }

  @Override
  public String toString() {
    return "chunk " + info.number();
  }
}
