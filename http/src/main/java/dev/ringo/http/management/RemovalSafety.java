package dev.ringo.http.management;

import dev.ringo.cluster.MissingNode;
import dev.ringo.monitoring.ClusterHealth;
import java.util.List;
import java.util.Optional;

/** Decides whether removing a node endangers data. Each check returns the reason to refuse. */
final class RemovalSafety {

  private RemovalSafety() {}

  static Optional<String> checkLeave(ClusterHealth health, long otherNodes) {
    if (otherNodes == 0) {
      return Optional.of("no other node can take over its replicas. Add a node first");
    } else if (!health.unreachable().isEmpty()) {
      return Optional.of(
          "the handover could fail while " + health.unreachable() + " do not respond");
    } else if (health.unavailable() > 0) {
      return Optional.of(health.unavailable() + " chunks have no quorum and cannot be handed over");
    }
    return Optional.empty();
  }

  static Optional<String> checkDown(ClusterHealth health) {
    return riskOfDown(health)
        .map(risk -> risk + ". Make sure that it is powered off, then repeat with confirm=true");
  }

  private static Optional<String> riskOfDown(ClusterHealth health) {
    List<String> missing = health.missingNodes().stream().map(MissingNode::name).toList();
    long endangered = health.unavailable() + health.forceRecovered();
    if (health.missing() + endangered > 0) {
      return Optional.of(
          "%d chunks have no replica left and %d may lose their latest values"
              .formatted(health.missing(), endangered));
    } else if (2 * health.unreachable().size() >= health.nodes()) {
      return Optional.of("this node reaches no majority, so the cluster could split in two");
    } else if (health.catchingUp() + health.leaving() > 0
        || !health.unreachable().stream().map(Object::toString).allMatch(missing::contains)) {
      return Optional.of("data loss cannot be ruled out while replicas move or nodes are slow");
    }
    return Optional.empty();
  }
}
