package dev.ringo.node.backup;

import dev.ringo.http.reply.HealthReply;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.remote.GatewayClient;
import dev.ringo.node.cli.remote.Paths;
import dev.ringo.node.cli.remote.Retries;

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
      HealthReply health =
          new Retries().retry(() -> gateway.get(Paths.HEALTH).as(HealthReply.class));
      return new NodeLosses(
          health.unreachable().isEmpty() && health.missingNodes().isEmpty(),
          health.losses().forgetVersion().orElse(""),
          health.removalPaused().orElse(""));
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
