package dev.ringo.replica;

import dev.ringo.replica.CopyReader.ReadStatus;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeName;

/** A message to the owner of a chunk. */
public interface OwnerMessage {

  /** A message that finds the owner by its chunk, wherever the owner is. */
  interface ForChunk extends OwnerMessage {
    ChunkId chunk();
  }

  /** A client's request. It is answered with the number that the client gave it. */
  interface Request extends ForChunk {
    long request();

    /**
     * Answers that the request is not carried out.
     *
     * @param owner the node that refuses the request
     */
    void refuse(ReadStatus why, NodeName owner);

    /** Returns the bytes that the request takes while it waits. */
    default long bytes() {
      return 0;
    }
  }
}
