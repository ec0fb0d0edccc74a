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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Finds the nodes that may hold more values of a domain: unresponsive nodes, nodes that have
 * rejoined with logs that are not merged yet, and missing nodes while a tail is unresolved.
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
    List<String> last = view.lastNodes();
    if (!last.isEmpty()) {
      return CompletableFuture.completedFuture(last);
    }
    Membership membership = view.membership();
    return RequestSender.all(
            membership.reachable().stream().map(node -> ask(membership, node, timeout)).toList())
        .thenApply(reports -> namesIn(reports, membership, internalName));
  }

  private CompletionStage<MemberReport> ask(Membership membership, NodeId node, Duration timeout) {
    boolean isOnRing = membership.ring().hosts().containsKey(node);
    boolean isJoining = membership.joining().contains(node);
    return view.<GetHealth, NodeHealth>ask(
            node, HealthHost.NAME, replyTo -> new GetHealth(true, replyTo), timeout)
        .thenApply(
            health -> new MemberReport(view.nameOf(node), isOnRing, isJoining, true, health));
  }

  private List<String> namesIn(
      List<MemberReport> reports, Membership membership, DomainName internalName) {
    List<MissingNode> missing = ClusterHealth.of(reports, view.missingNodes()).missingNodes();
    List<String> present =
        reports.stream()
            .filter(
                node ->
                    node.health()
                        .map(health -> health.outdated().mayInclude(internalName))
                        .orElse(true))
            .map(node -> node.node().toString())
            .toList();
    // The remaining replica reports an unresolved tail. A replica that may return is never
    // abandoned, so an outage after a recovery hides nothing.
    boolean isSettled =
        present.isEmpty()
            && !reports.isEmpty()
            && membership.reachable().containsAll(membership.addresses().keySet());
    if (isSettled) {
      return List.of();
    }
    // The list of missing nodes can lag behind the membership, and no name would mean "complete".
    Stream<String> unreachable =
        membership.addresses().keySet().stream()
            .filter(node -> !membership.reachable().contains(node))
            .map(node -> view.nameOf(node).toString());
    return (missing.isEmpty()
            ? Stream.concat(present.stream(), unreachable)
            : missing.stream().map(MissingNode::name))
        .sorted()
        .toList();
  }
}
