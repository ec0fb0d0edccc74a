package dev.ringo.client.internal;

import dev.ringo.replica.ReplicaHost.ReplicaList.ReplicaStatus;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ReplicaSet;
import dev.ringo.replication.ReplicaSetAt;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;

/** Decides from all nodes' replicas which ones keep reads from seeing both sides of a split. */
final class DivergentReplicas {

  private final Set<NodeId> nodes;
  private final Map<ChunkId, ReplicaSetAt> newest = new HashMap<>();
  private final Set<ChunkId> closed = new HashSet<>();

  /** The number of each domain's last chunk with entries. */
  private final Map<DomainName, Long> lastChunks = new HashMap<>();

  DivergentReplicas(List<ReplicaStatus> replicas, Set<NodeId> nodes) {
    this.nodes = nodes;
    for (ReplicaStatus replica : replicas) {
      ChunkInfo chunk = replica.info();
      if (chunk.isTable()) {
        continue;
      }
      newest.merge(chunk.id(), replica.list(), BinaryOperator.maxBy(ReplicaSetAt::compareTo));
      if (!replica.open() && !replica.closing()) {
        closed.add(chunk.id());
      }
      if (replica.entries() > 0) {
        lastChunks.merge(chunk.domain(), chunk.number(), Math::max);
      }
    }
  }

  boolean contains(ReplicaStatus replica) {
    return replica.last() > 0
        && !replica.info().isTable()
        && (hasOtherLog(replica) || hidesLaterChunk(replica));
  }

  /** Whether a replica has missed a forced recovery, or its chunk may have been created twice. */
  private boolean hasOtherLog(ReplicaStatus replica) {
    ReplicaSetAt own = replica.list();
    ReplicaSetAt served = newest.get(replica.info().id());
    return !own.forced().equals(served.forced())
        || Collections.disjoint(own.replicas().members(), served.replicas().members());
  }

  /**
   * Whether an owner could serve a replica's chunk as the last one, although the other side has
   * continued in the next. A fenced replica flags its reads itself.
   */
  private boolean hidesLaterChunk(ReplicaStatus replica) {
    ChunkInfo chunk = replica.info();
    ReplicaSet set = replica.list().replicas();
    return chunk.number() < lastChunks.getOrDefault(chunk.domain(), 0L)
        && !closed.contains(chunk.id())
        && !replica.epoch().isFinal()
        && set.members().stream().filter(it -> nodes.contains(it.node())).count() >= set.majority();
  }
}
