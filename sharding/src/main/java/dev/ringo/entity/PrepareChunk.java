package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.OwnerMessage;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.PreparedCreation;
import dev.ringo.ring.ChunkId;
import dev.ringo.rpc.ControlMessage;

/**
 * A request from the owner of a full chunk to the owner of the next one, to prepare its creation.
 * Changes nothing on any replica.
 *
 * @param isUrgent see {@link PreparedCreation#prepare}
 */
record PrepareChunk(long request, ChunkInfo info, boolean isUrgent, ActorRef<PrepareReply> replyTo)
    implements OwnerMessage.ForChunk, ControlMessage {
  @Override
  public ChunkId chunk() {
    return info.id();
  }

  record PrepareReply(long request, PreparedCreation.Prepared prepared) implements ControlMessage {}

  /**
   * A create with the permit for a prepared creation. If the permit is not valid for its receiver,
   * this is an ordinary create.
   */
  record CreatePrepared(CreateChunk create, Epoch permit, EarlierIdempotencyKeys.Handover keys)
      implements OwnerMessage.ForChunk, ControlMessage {
    @Override
    public ChunkId chunk() {
      return create.chunk();
    }
  }
}
