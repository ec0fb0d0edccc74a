package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.read.OwnerMessage;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeName;
import dev.ringo.rpc.ControlMessage;
import dev.ringo.rpc.Reply;

/**
 * Has an owner enforce the {@link dev.ringo.retention.WriteFence}, the holds and the locks in the
 * metadata log. It replies when all entries that it accepted before are committed.
 */
public record EnforceFence(long request, ChunkId chunk, ActorRef<Enforced> replyTo)
    implements OwnerMessage.Request, ControlMessage {
  @Override
  public void refuse(ReadStatus reason, NodeName owner) {
    replyTo.tell(new Enforced(request, 0));
  }

  /**
   * The reply.
   *
   * @param chunks lower bound on the domain's chunk count; 0 for a refusal. If there is a later
   *     chunk, its owner has to be asked
   */
  public record Enforced(long request, long chunks) implements ControlMessage, Reply {}
}
