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
import java.util.stream.StreamSupport;

/** The replicas of the only domain, as the nodes report them. */
final class HeldReplicas {

  /** A setting for tests that need a given replica to be in sync, even on a busy machine. */
  static final String STAY_IN_SYNC = "ringo.replication.max-replica-lag=1m";

  private HeldReplicas() {}

  /** Returns the report of each node on its replica of the newest chunk. */
  static Map<ProcessNode, JsonNode> in(ProcessHarness cluster) throws IOException {
    return byChunk(cluster).stream().reduce(Map.of(), (older, newer) -> newer);
  }

  /** The loss of two replicas may seal a chunk. */
  private static Collection<Map<ProcessNode, JsonNode>> byChunk(ProcessHarness cluster)
      throws IOException {
    Map<Long, Map<ProcessNode, JsonNode>> chunks = new TreeMap<>();
    for (ProcessNode node : cluster.nodes()) {
      for (JsonNode replica : on(node)) {
        chunks
            .computeIfAbsent(replica.path("chunk").asLong(), chunk -> new LinkedHashMap<>())
            .put(node, replica);
      }
    }
    return chunks.values();
  }

  /** Returns the replicas of a node, except those of built-in tables. */
  static List<JsonNode> on(ProcessNode node) throws IOException {
    String path =
        "/mon/domains/node?detail&name=ringo-" + node.id() + "%40" + node.gateway().getHost();
    return StreamSupport.stream(node.get(path).spliterator(), false)
        .filter(replica -> !replica.path("domain").asText().startsWith("ringo."))
        .toList();
  }

  /**
   * Returns the nodes with in-sync replicas of the newest chunk, beginning with the owner's; none
   * while any chunk has too few such replicas.
   *
   * @param replicaSetSize the replica set size that each of them must report
   */
  static List<ProcessNode> inSync(ProcessHarness cluster, int replicaSetSize) throws IOException {
    List<ProcessNode> holders = new ArrayList<>();
    for (Map<ProcessNode, JsonNode> chunk : byChunk(cluster)) {
      holders.clear();
      chunk.forEach(
          (node, replica) -> {
            if (replica.path("in_sync").asBoolean()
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
