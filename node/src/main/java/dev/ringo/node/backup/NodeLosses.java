package dev.ringo.node.backup;

import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.remote.GatewayClient;
import dev.ringo.node.cli.remote.Paths;
import dev.ringo.node.cli.remote.Reply;
import dev.ringo.node.cli.remote.Retries;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the health of a cluster says about lost nodes and their consequences.
 *
 * @param hasAllNodes whether no node is unreachable or missing
 * @param recoveries changes whenever tables may have lost acknowledged writes; empty if never
 * @param forgotten the forgotten nodes that have not returned
 * @param removalPaused why nothing may be removed now; empty if it may
 */
record NodeLosses(
    boolean hasAllNodes, String recoveries, Set<String> forgotten, String removalPaused) {

  static NodeLosses of(GatewayClient gateway) {
    try {
      Map<?, ?> health = new Retries().retry(() -> gateway.get(Paths.HEALTH).map());
      return new NodeLosses(
          List.of().equals(health.get("unreachable"))
              && List.of().equals(health.get("missing_nodes")),
          Reply.text(health, "forget_version"),
          Reply.texts(health, "forgotten_nodes"),
          Reply.text(health, "removal_paused"));
    } catch (CommandFailure e) {
      return new NodeLosses(false, "unknown", Set.of(), "the health is unknown: " + e.getMessage());
    }
  }

  /** Whether a forgotten node has returned since a backup. Its logs may replace any chunk's. */
  boolean hasReunitedSince(Backup.History backup) {
    return !forgotten.containsAll(backup.forgotten())
        || (forgotten.equals(backup.forgotten()) && !recoveries.equals(backup.recoveries()));
  }

  /** Returns the losses of a period, given those at its end. */
  NodeLosses until(NodeLosses end) {
    return new NodeLosses(
        hasAllNodes && end.hasAllNodes,
        recoveries.equals(end.recoveries) ? recoveries : recoveries + " to " + end.recoveries,
        forgotten,
        removalPaused.isEmpty() ? end.removalPaused : removalPaused);
  }
}
