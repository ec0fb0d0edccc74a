package dev.ringo.metadata.host;

import akka.cluster.Cluster;
import akka.cluster.Reachability;
import dev.ringo.metadata.membership.MaxClique.BrokenLink;
import java.util.List;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Reads which member cannot reach which. Uses Akka's internal API, read-only: the public cluster
 * state names the unreachable members but not their observers, and a partial network partition
 * cannot be resolved without them. See {@code docs/design/code.md#only-the-public-api}.
 */
final class UnreachableLinks {

  private UnreachableLinks() {}

  /** Returns the pairs of observer and unreachable member, by their UIDs. */
  static List<BrokenLink<Long>> of(Cluster cluster) {
    return CollectionConverters.asJava(cluster.readView().reachability().records()).stream()
        .filter(record -> !record.status().equals(Reachability.Reachable$.MODULE$))
        .map(record -> new BrokenLink<>(record.observer().longUid(), record.subject().longUid()))
        .toList();
  }
}
