package dev.ringo.testkit.process;

import com.fasterxml.jackson.databind.JsonNode;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The replicas of the only domain, as the nodes report them. */
final class HeldReplicas {

  private HeldReplicas() {}

  /** Returns the report of each node on its replica of the newest chunk. */
  static Map<ProcessNode, JsonNode> in(ProcessHarness cluster) throws IOException {
    return byChunk(cluster).stream().reduce(Map.of(), (older, newer) -> newer);
  }

  /** A forced recovery seals a chunk, which also creates a built-in table. */
  private static Collection<Map<ProcessNode, JsonNode>> byChunk(ProcessHarness cluster)
      throws IOException {
    Map<Long, Map<ProcessNode, JsonNode>> chunks = new TreeMap<>();
    for (ProcessNode node : cluster.nodes()) {
      String path =
          "/mon/domains/node?detail&name=ringo-" + node.id() + "%40" + node.gateway().getHost();
      for (JsonNode replica : node.get(path)) {
        if (!replica.path("domain").asText().startsWith("ringo.")) {
          chunks
              .computeIfAbsent(replica.path("chunk").asLong(), chunk -> new LinkedHashMap<>())
              .put(node, replica);
        }
      }
    }
    return chunks.values();
  }

  /**
   * Returns the nodes with complete replicas of the newest chunk that vote, beginning with the
   * owner's; none while any chunk has too few such replicas.
   *
   * @param replicaSetSize the replica set size that each of them must report
   */
  static List<ProcessNode> completeVoters(ProcessHarness cluster, int replicaSetSize)
      throws IOException {
    List<ProcessNode> holders = new ArrayList<>();
    for (Map<ProcessNode, JsonNode> chunk : byChunk(cluster)) {
      holders.clear();
      chunk.forEach(
          (node, replica) -> {
            if (replica.path("voter").asBoolean()
                && replica.path("replicas").asInt() == replicaSetSize) {
              holders.add(replica.path("owner").asBoolean() ? 0 : holders.size(), node);
            }
          });
      if (holders.size() < replicaSetSize) {
        return List.of();
      }
    }
    return holders;
  }
}
