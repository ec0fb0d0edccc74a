package dev.ringo.testkit.simulation;

import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The state of a simulation. */
final class World {

  final SplittableRandom random;
  final Scenario scenario;
  final Rules rules;
  final Trace trace;
  final Counters counters = new Counters();
  final Timeline timeline;
  final Network network;
  final List<Node> nodes = new ArrayList<>();
  private final Map<NodeId, Node> nodesById = new HashMap<>();
  final List<Chunk> chunks = new ArrayList<>();
  private boolean healed;

  /**
   * Whether the faults are {@link LongPartitions}. In other worlds, expelled nodes are forgotten.
   */
  boolean hasLongPartitions;

  /** The fault in a world of {@link StorageFaults}; empty in other worlds. */
  Optional<StorageFaults.Kind> storageFault = Optional.empty();

  /** Empty in worlds whose replica count is fixed. */
  Optional<CountChanges> counts = Optional.empty();

  World(SplittableRandom random, Scenario scenario, Rules rules, Trace trace) {
    this.random = random;
    this.scenario = scenario;
    this.rules = rules;
    this.trace = trace;
    this.timeline = new Timeline(trace);
    this.network = new Network(random, scenario.nodes(), scenario.network(), timeline, counters);
  }

  void add(Node node) {
    nodes.add(node);
    nodesById.put(node.id(), node);
  }

  /** Ends all faults. */
  void heal() {
    healed = true;
    network.heal();
  }

  boolean isHealed() {
    return healed;
  }

  boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  <T> T pick(List<T> candidates) {
    return candidates.get(random.nextInt(candidates.size()));
  }

  /** Returns a number of different elements. */
  <T> List<T> pick(List<T> candidates, int count) {
    List<T> remaining = new ArrayList<>(candidates);
    List<T> picked = new ArrayList<>();
    while (picked.size() < count) {
      picked.add(remaining.remove(random.nextInt(remaining.size())));
    }
    return picked;
  }

  /** Returns the store ids of the members. */
  Map<NodeId, Long> stores() {
    Map<NodeId, Long> stores = new TreeMap<>();
    nodes.stream().filter(Node::isMember).forEach(node -> stores.put(node.id(), node.store()));
    return stores;
  }

  void stopOwnersOn(Node node) {
    for (Chunk chunk : chunks) {
      List.copyOf(chunk.owners).stream()
          .filter(owner -> owner.node().equals(node))
          .forEach(owner -> owner.stop("its node is gone"));
    }
  }

  /** Whether two nodes are up and connected in both directions. */
  boolean areInContact(Node one, Node other) {
    return one.isUp() && other.isUp() && network.areConnected(one.index(), other.index());
  }

  /** Whether a node can reach a majority of the cluster. */
  boolean reachesMajority(Node node) {
    long members = nodes.stream().filter(other -> !other.isRetired()).count();
    long reachable = nodes.stream().filter(other -> areInContact(node, other)).count();
    return 2 * reachable > members;
  }

  boolean hasDurableNodes() {
    return nodes.stream().anyMatch(Node::isDurable);
  }

  Node node(NodeId id) {
    return nodesById.get(id);
  }

  Node nodeOf(ReplicaId replica) {
    return node(replica.node());
  }

  /** Sends a request from a node to another one. */
  void ask(Node from, Node to, Supplier<String> description, Consumer<Node> request) {
    network.send(
        from.index(),
        to.index(),
        () -> from + " to " + to + ": " + description.get(),
        () -> request.accept(to));
  }

  /** Sends a request from a node to one replica of a chunk. */
  void ask(
      Node from,
      ReplicaId to,
      Chunk chunk,
      Supplier<String> description,
      Consumer<SimulatedReplica> request) {
    ask(from, nodeOf(to), description, node -> node.receive(to, chunk, request));
  }
}
