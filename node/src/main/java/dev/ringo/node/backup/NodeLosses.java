package dev.ringo.node.backup;

import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.remote.GatewayClient;
import dev.ringo.node.cli.remote.Paths;
import dev.ringo.node.cli.remote.Reply;
import dev.ringo.node.cli.remote.Retries;
import java.util.List;
import java.util.Map;

/**
 * What the health of a cluster says about lost nodes and their consequences.
 *
 * @param hasAllNodes whether no node is unreachable or missing
 * @param recoveries changes whenever tables may have lost acknowledged writes; empty if never
 * @param removalPaused why nothing may be removed now; empty if it may
 */
record NodeLosses(boolean hasAllNodes, String recoveries, String removalPaused) {

  static NodeLosses of(GatewayClient gateway) {
    try {
      Map<?, ?> health = new Retries().retry(() -> gateway.get(Paths.HEALTH).map());
      return new NodeLosses(
          List.of().equals(health.get("unreachable"))
              && List.of().equals(health.get("missing_nodes")),
          Reply.text(health, "forget_version"),
          Reply.text(health, "removal_paused"));
    } catch (CommandFailure e) {
      return new NodeLosses(false, "unknown", "the health is unknown: " + e.getMessage());
    }
  }

  /** Returns the losses of a period, given those at its end. */
  NodeLosses until(NodeLosses end) {
    return new NodeLosses(
        hasAllNodes && end.hasAllNodes,
        recoveries.equals(end.recoveries) ? recoveries : recoveries + " to " + end.recoveries,
        removalPaused.isEmpty() ? end.removalPaused : removalPaused);
  }
}
