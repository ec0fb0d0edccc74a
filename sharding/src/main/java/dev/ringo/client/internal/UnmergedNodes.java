package dev.ringo.client.internal;

import dev.ringo.client.Failure;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.cluster.MissingNode;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.monitoring.ClusterHealth.MemberReport;
import dev.ringo.monitoring.HealthHost;
import dev.ringo.monitoring.HealthHost.GetHealth;
import dev.ringo.monitoring.NodeHealth;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Finds the nodes that may hold more values of a domain after a forced recovery: missing or
 * unresponsive nodes, and nodes that have rejoined but whose divergent logs are not merged yet.
 */
public record UnmergedNodes(ClusterView view) {

  /** The failure of a request that found no value of a key, while there are such nodes. */
  public static final Failure MAY_BE_INCOMPLETE =
      new Failure(
          Failure.Reason.UNAVAILABLE,
          "no value of the key was found, but nodes that are missing or have just rejoined"
              + " may have some");

  /** Asks all reachable nodes, and returns the names of those that may have more. */
  public CompletionStage<List<String>> of(DomainName internalName, Duration timeout) {
    Membership membership = view.membership();
    return RequestSender.all(
            membership.reachable().stream().map(node -> ask(membership, node, timeout)).toList())
        .thenApply(reports -> namesIn(reports, internalName));
  }

  private CompletionStage<MemberReport> ask(Membership membership, NodeId node, Duration timeout) {
    boolean isOnRing = membership.ring().hosts().containsKey(node);
    boolean isJoining = membership.joining().contains(node);
    return view.<GetHealth, NodeHealth>ask(
            node, HealthHost.NAME, replyTo -> new GetHealth(false, replyTo), timeout)
        .thenApply(
            health -> new MemberReport(view.nameOf(node), isOnRing, isJoining, true, health));
  }

  private List<String> namesIn(List<MemberReport> reports, DomainName internalName) {
    List<MissingNode> missing = ClusterHealth.of(reports, view.missingNodes()).missingNodes();
    Stream<String> present =
        reports.stream()
            .filter(
                node ->
                    node.health()
                        .map(health -> health.outdated().mayInclude(internalName))
                        .orElse(true))
            .map(node -> node.node().toString());
    return Stream.concat(missing.stream().map(MissingNode::name), present)
        .distinct()
        .sorted()
        .toList();
  }
}
