package dev.ringo.http.management;

import dev.ringo.metadata.view.MissingNode;
import dev.ringo.monitoring.ClusterHealth;
import dev.ringo.ring.DomainName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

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
      return Optional.of(health.unavailable() + " chunks are offline and cannot be handed over");
    }
    return Optional.empty();
  }

  static Optional<String> checkDown(ClusterHealth health) {
    List<String> risks = risksOfForgetting(health, health.outage().tables());
    return risks.isEmpty()
        ? Optional.empty()
        : Optional.of(
            String.join("; ", risks)
                + ". Make sure that it is powered off, then repeat with confirm=true");
  }

  /**
   * Returns what continuing without all missing nodes may cost; empty if it is known to be safe.
   *
   * @param tables the unavailable tables that the caller may see
   */
  static List<String> risksOfForgetting(ClusterHealth health, List<DomainName> tables) {
    List<String> risks = new ArrayList<>();
    addChunks(risks, health.missing(), "cannot be read, as none of their replicas is left");
    long undecodable = health.outage().undecodable();
    addChunks(
        risks,
        undecodable,
        "are erasure-coded and keep too few fragments, so that all their large objects become unreadable");
    addChunks(
        risks,
        health.unavailable() - undecodable,
        "may be missing their latest values, as their in-sync replicas are lost");
    if (!tables.isEmpty()) {
      risks.add(
          tables.stream()
              .map(DomainName::toString)
              .collect(Collectors.joining(", ", "tables that may lose their last writes: ", "")));
    }

    if (!health.outage().awaited().isEmpty()) {
      risks.add(
          "for 'ringo salvage', keep the directories of "
              + String.join(", ", health.outage().awaitedNodes())
              + (undecodable > 0 ? ", and those of all running nodes" : ""));
    }
    if (risks.isEmpty()) {
      uncertainty(health).ifPresent(risks::add);
    }
    if (health.metadata().isInMinority() || 2 * health.unreachable().size() >= health.nodes()) {
      risks.add("this node reaches no majority, so the cluster splits if the others still run");
      risks.add("any domain or table may lose its last writes, if the remaining nodes missed them");
      risks.add(
          "a recently revoked token may be valid until you revoke it again, and a new one may be lost");
      risks.add("recent locks, legal holds and erasures may have to be repeated");
      risks.add("a recently created domain may lose its policy, object lock and bucket settings");
    }
    return risks;
  }

  private static void addChunks(List<String> risks, long chunks, String consequence) {
    if (chunks > 0) {
      risks.add("chunks that " + consequence + ": " + chunks);
    }
  }

  /** Health may count too few lost chunks while a node is slow. */
  private static Optional<String> uncertainty(ClusterHealth health) {
    List<String> missing = health.missingNodes().stream().map(MissingNode::name).toList();
    return !health.unreachable().stream().map(Object::toString).allMatch(missing::contains)
        ? Optional.of("data loss cannot be ruled out while nodes are slow")
        : Optional.empty();
  }
}
