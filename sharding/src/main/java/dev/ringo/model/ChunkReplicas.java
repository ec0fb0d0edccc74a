package dev.ringo.model;

import dev.ringo.ring.NodeName;
import java.util.List;

/**
 * The replicas of one chunk.
 *
 * @param replicas as reported by the nodes that answered
 * @param unresponsive nodes that should have a replica and did not respond
 */
public record ChunkReplicas(List<ChunkStatus> replicas, List<NodeName> unresponsive) {

  public ChunkReplicas {
    replicas = List.copyOf(replicas);
    unresponsive = List.copyOf(unresponsive);
  }
}
