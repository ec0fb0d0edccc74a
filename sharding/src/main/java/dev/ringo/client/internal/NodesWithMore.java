package dev.ringo.client.internal;

import dev.ringo.client.Failure;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.cluster.MissingNode;
import dev.ringo.monitoring.ClusterHealth.Answer;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.monitoring.HealthHost.AskForHealth;
import dev.ringo.monitoring.HealthHost;
import dev.ringo.monitoring.NodeHealth;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The search for nodes that may have more values of a domain that went on without most of its
 * copies: nodes that are missing or silent, and nodes that are back and have yet to hand in their
 * values.
 */
public record NodesWithMore(ClusterView view) {

  /** The failure of a request that found no value of a key, while there are such nodes. */
  public static final Failure NOT_SURE =
      new Failure(
          Failure.Reason.UNAVAILABLE,
          "no value of the key was found, but nodes that are missing or have just rejoined"
            + " may have some");

  /** Asks all reachable nodes, and returns the names of those that may have more. */
  public CompletionStage<List<String>> of(DomainName kept, Duration timeout) {
    Membership membership = view.membership();
    return RequestSender.all(
            membership.reachable().stream().map(node -> ask(membership, node, timeout)).toList())
        .thenApply(answers -> namesIn(answers, kept));
  }

  private CompletionStage<Answer> ask(Membership membership, NodeId node, Duration timeout) {
    boolean isOnRing = membership.ring().hosts().containsKey(node);
    boolean isJoining = membership.joining().contains(node);
    return view.<AskForHealth, NodeHealth>ask(
            node, HealthHost.NAME, replyTo -> new AskForHealth(false, replyTo), timeout)
        .thenApply(health -> new Answer(view.nameOf(node), isOnRing, isJoining, true, health));
  }

  private List<String> namesIn(List<Answer> answers, DomainName kept) {
    List<MissingNode> missing = ClusterHealth.of(answers, view.missingNodes()).missingNodes();
    Stream<String> present =
        answers.stream()
            .filter(
                node -> node.health().map(health -> health.outdated().mayBeOf(kept)).orElse(true))
            .map(node -> node.node().toString());
    return Stream.concat(missing.stream().map(MissingNode::name), present)
        .distinct()
        .sorted()
        .toList();
  }
}
