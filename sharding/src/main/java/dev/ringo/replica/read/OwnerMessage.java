package dev.ringo.replica.read;

import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeName;

/** A message to the owner of a chunk. */
public interface OwnerMessage {

  /** A message that is routed to the owner by its chunk id. */
  interface ForChunk extends OwnerMessage {
    ChunkId chunk();
  }

  /** A client request. The reply echoes its request id. */
  interface Request extends ForChunk {
    long request();

    /**
     * Rejects the request.
     *
     * @param owner the node that refuses the request
     */
    void refuse(ReadStatus reason, NodeName owner);

    /** Returns the memory that the request occupies while queued, in bytes. */
    default long bytes() {
      return 0;
    }
  }
}
