package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.read.OwnerMessage.Request;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replication.PutStatus;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import dev.ringo.rpc.DataMessage;
import java.util.List;
import java.util.Optional;

/** A request for the nodes of the in-sync replicas. */
public record GetReplicaNodes(long request, ChunkId chunk, ActorRef<ReplicaNodes> replyTo)
    implements Request, DataMessage {
  @Override
  public void refuse(ReadStatus reason, NodeName owner) {
    replyTo.tell(new ReplicaNodes(request, Optional.of(PutReply.refused(reason)), List.of(), 0));
  }

  /**
   * The nodes of the in-sync replicas.
   *
   * @param refused the reason if the request was refused
   * @param chunks lower bound on the domain's chunk count; includes the next chunk if this one is
   *     closed
   */
  public record ReplicaNodes(
      long request, Optional<PutStatus> refused, List<NodeId> nodes, long chunks)
      implements DataMessage {}
}
