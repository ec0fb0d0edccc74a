package dev.ringo.node.server;

import dev.ringo.cluster.Membership;
import dev.ringo.embedded.NodeDirectory;
import dev.ringo.ring.NodeId;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The options for the start of a node. A node without a directory keeps its data in memory. */
public record NodeOptions(
    NodeId id,
    Optional<NodeDirectory> directory,
    NodeAddress address,
    List<Endpoint> join,
    Optional<Path> configFile,
    List<String> settings) {

  public NodeOptions {
    join = List.copyOf(join);
    settings = List.copyOf(settings);
  }

  public Set<String> roles() {
    return directory
        .map(found -> found.roles(address.host()))
        .orElseGet(() -> Membership.roles(id, address.host()));
  }

  NodeOptions with(NodeDirectory other, List<Endpoint> seeds) {
    return new NodeOptions(id, Optional.of(other), address, seeds, configFile, settings);
  }

  /** Whether the node waits for others to form the cluster. */
  public boolean joinsOthers() {
    return !join.isEmpty() && !SeedNodes.isSame(join.get(0), cluster());
  }

  /**
   * Whether the node may form a new cluster: it is the first seed, knows no other nodes, and no
   * other seed is running.
   *
   * @param isFirstStart whether that is certain. If not, other seeds may be the stopped nodes of
   *     its cluster
   */
  boolean mayFormCluster(
      boolean hasOtherNodes, boolean isFirstStart, Predicate<Endpoint> isRunning) {
    return !joinsOthers()
        && !hasOtherNodes
        && (isFirstStart || join.size() <= 1)
        && join.stream().noneMatch(isRunning);
  }

  Endpoint cluster() {
    return new Endpoint(address.host(), address.port());
  }
}
