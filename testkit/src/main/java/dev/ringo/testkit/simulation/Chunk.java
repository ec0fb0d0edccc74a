package dev.ringo.testkit.simulation;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Copies;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A chunk of the simulated world: its living owners, and the checker's knowledge of it. */
final class Chunk {

  private final World world;
  final ChunkInfo info;
  final ChunkId id;
  final Ledger ledger = new Ledger();
  final List<SimulatedOwner> owners = new ArrayList<>();
  private List<NodeId> wanted = List.of();
  private int nextEntry;

  Chunk(World world, ChunkInfo info) {
    this.world = world;
    this.info = info;
    this.id = info.id();
  }

  /** Returns a number that no other entry of the chunk has. */
  int nextEntry() {
    return ++nextEntry;
  }

  boolean isCreated() {
    return ledger.copies() != null;
  }

  /** Whether any node has a copy, even a node outside the cluster. */
  boolean isKnown() {
    return world.nodes.stream().anyMatch(node -> node.copyOf(this).log().exists());
  }

  /** Returns the nodes that should hold the copies now. */
  List<NodeId> wanted() {
    return wanted;
  }

  /** Chooses other nodes for the copies, as after a change of the ring. */
  void rebalance() {
    List<NodeId> nodes =
        world.nodes.stream().filter(node -> !node.isRetired()).map(Node::id).toList();
    wanted = world.pick(nodes, Math.min(world.scenario.copies(), nodes.size()));
  }

  private Stream<SimulatedCopy> stored(Predicate<Node> nodes) {
    return world.nodes.stream()
        .filter(node -> !node.isRetired() && !node.isExpelled() && nodes.test(node))
        .map(node -> node.copyOf(this))
        .filter(copy -> copy.log().exists());
  }

  /**
   * Checks that some copy still has all committed entries. Call it after a copy was lost or cut.
   */
  void checkHeld() {
    Violation.unless(
        !isCreated() || stored(node -> true).anyMatch(copy -> ledger.isIn(copy.log().log())),
        "what is committed is on some replica");
  }

  /**
   * Whether the chunk survives the loss of some stores. Each list of copies that is or may come
   * into force must keep a copy that has all committed entries and is in its own list; for tables,
   * it must keep a majority. Ringo does not promise to survive a greater loss.
   */
  boolean survivesLossOf(Set<Node> lost) {
    return isCreated()
        && Stream.concat(Stream.of(ledger.copies()), ledger.proposed().stream())
            .allMatch(list -> survivesLossOf(lost, list));
  }

  private boolean survivesLossOf(Set<Node> lost, Copies list) {
    List<SimulatedCopy> left =
        stored(node -> !lost.contains(node))
            .filter(copy -> list.contains(copy.log().self()))
            .toList();
    return world.scenario.ofTables()
        ? left.size() >= list.majority()
        : left.stream().anyMatch(this::isWhole);
  }

  private boolean isWhole(SimulatedCopy copy) {
    // The next answer of a node without room may exclude its copy.
    return copy.log().copies().copies().contains(copy.log().self())
        && !copy.node().isFull()
        && ledger.isIn(copy.log().log())
        && owners.stream().noneMatch(owner -> owner.excuses(copy.node()::equals));
  }

  @Override
  public String toString() {
    return "chunk " + info.number();
  }
}
