package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.read.OwnerMessage;
import dev.ringo.ring.ChunkId;
import dev.ringo.rpc.ControlMessage;

/** A request that only starts a chunk's owner, and shows that it responds. */
record PrepareChunk(long request, ChunkId chunk, ActorRef<PrepareReply> replyTo)
    implements OwnerMessage.ForChunk, ControlMessage {

  record PrepareReply(long request) implements ControlMessage {}

  /** Creates the chunk after a sealed one. */
  record CreateNext(CreateChunk create, EarlierIdempotencyKeys.Handover keys)
      implements OwnerMessage.ForChunk, ControlMessage {
    @Override
    public ChunkId chunk() {
      return create.chunk();
    }
  }
}
