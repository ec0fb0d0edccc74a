package dev.ringo.entity;

import dev.ringo.replica.PublishedReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaSet;
import dev.ringo.replication.ReplicaSetAt;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import dev.ringo.storage.log.LocalLog;
import dev.ringo.storage.log.TableLog;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The published states of closed replicas in a cluster whose nodes are numbered from 1. */
final class ClosedReplicas {

  static final long STORE = 1;
  private static final Epoch EPOCH = new Epoch(1, 1);
  private static final LocalLog NO_ENTRIES = new TableLog(1);

  private ClosedReplicas() {}

  static NodeId node(int number) {
    return new NodeId(new RingPosition(number, 0));
  }

  static Stream<ChunkInfo> chunks(int count) {
    return IntStream.range(0, count)
        .mapToObj(number -> new ChunkInfo(DomainName.of("d"), number, 2, false, false, 1));
  }

  static PublishedReplica replica(ChunkInfo chunk, NodeId node, List<NodeId> members, long last) {
    ReplicaSet set =
        new ReplicaSet(members.stream().map(it -> new ReplicaId(it, STORE, 1)).toList());
    return new PublishedReplica(
        new ReplicaId(node, STORE, 1),
        chunk,
        ReplicaSetAt.first(EPOCH, set),
        EPOCH,
        new EpochRuns(List.of(new EpochRuns.Run(1, EPOCH)), last),
        last,
        last,
        last - 1,
        true,
        0,
        NO_ENTRIES);
  }
}
