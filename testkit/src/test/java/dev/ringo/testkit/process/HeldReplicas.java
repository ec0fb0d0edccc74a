package dev.ringo.testkit.process;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The replicas of the only domain, as the nodes report them. */
final class HeldReplicas {

  private HeldReplicas() {}

  /** Returns the report of each node on its replica. */
  static Map<ProcessNode, JsonNode> in(ProcessHarness cluster) throws IOException {
    Map<ProcessNode, JsonNode> rows = new LinkedHashMap<>();
    for (ProcessNode node : cluster.nodes()) {
      String path =
          "/mon/domains/node?detail&name=ringo-" + node.id() + "%40" + node.gateway().getHost();
      for (JsonNode replica : node.get(path)) {
        rows.put(node, replica);
      }
    }
    return rows;
  }

  /**
   * Returns the nodes with complete replicas that vote, beginning with the owner's.
   *
   * @param replicaSetSize the replica set size that each of them must report
   */
  static List<ProcessNode> completeVoters(ProcessHarness cluster, int replicaSetSize)
      throws IOException {
    List<ProcessNode> holders = new ArrayList<>();
    in(cluster)
        .forEach(
            (node, replica) -> {
              if (replica.path("voter").asBoolean()
                  && replica.path("replicas").asInt() == replicaSetSize) {
                holders.add(replica.path("owner").asBoolean() ? 0 : holders.size(), node);
              }
            });
    return holders;
  }
}
