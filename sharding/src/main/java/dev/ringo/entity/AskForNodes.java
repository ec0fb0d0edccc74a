package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.CopyReader.ReadStatus;
import dev.ringo.replica.OwnerMessage.Request;
import dev.ringo.replication.PutStatus;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.NodeName;
import dev.ringo.rpc.ControlMessage;
import java.util.List;
import java.util.Optional;

/** A request for the nodes that have the copies in force. */
public record AskForNodes(long request, ChunkId chunk, ActorRef<CopiesOn> replyTo)
    implements Request, ControlMessage {
  @Override
  public void refuse(ReadStatus why, NodeName owner) {
    replyTo.tell(new CopiesOn(request, Optional.of(PutReply.refused(why)), List.of(), 0));
  }

  /**
   * The nodes with the copies in force.
   *
   * @param refused the reason if the request was refused
   * @param chunks least number of chunks of the domain: more than this one, if it is closed
   */
  public record CopiesOn(long request, Optional<PutStatus> refused, List<NodeId> nodes, long chunks)
      implements ControlMessage {}
}
