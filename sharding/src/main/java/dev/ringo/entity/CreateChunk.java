package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.read.OwnerMessage.Request;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeName;
import dev.ringo.rpc.ControlMessage;
import dev.ringo.rpc.Reply;
import java.util.Optional;

/** A request to create a chunk if it does not exist. */
public record CreateChunk(long request, ChunkInfo info, ActorRef<CreateReply> replyTo)
    implements Request, ControlMessage {
  @Override
  public ChunkId chunk() {
    return info.id();
  }

  @Override
  public void refuse(ReadStatus reason, NodeName owner) {
    replyTo.tell(new CreateReply(request, CreateStatus.UNAVAILABLE, owner, 0, Optional.empty()));
  }

  /** The outcome of a create. */
  public enum CreateStatus {
    CREATED,
    EXISTS,
    UNAVAILABLE
  }

  /**
   * The reply to a create.
   *
   * @param replicas size of the current replica set; 0 unless the chunk was created
   * @param existing the existing chunk, if another request created it
   */
  public record CreateReply(
      long request, CreateStatus status, NodeName owner, int replicas, Optional<ChunkInfo> existing)
      implements ControlMessage, Reply {}
}
