package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.read.OwnerMessage;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeName;
import dev.ringo.rpc.ControlMessage;
import dev.ringo.rpc.Reply;

/**
 * Has an owner seal its chunk before it is full. It is refused until the next chunk exists. Needs
 * format version 3.
 */
public record SealChunk(long request, ChunkId chunk, ActorRef<Sealed> replyTo)
    implements OwnerMessage.Request, ControlMessage {
  @Override
  public void refuse(ReadStatus reason, NodeName owner) {
    replyTo.tell(new Sealed(request, false));
  }

  /** The reply. */
  public record Sealed(long request, boolean hasSuccessor) implements ControlMessage, Reply {}
}
