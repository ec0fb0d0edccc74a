package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.read.OwnerMessage;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeName;
import dev.ringo.rpc.DataMessage;

/**
 * A request to set and delete keys of a table's partition.
 *
 * @param entries complete entries, as frames; a tombstone deletes its key
 * @param conditions for each entry {@link #ALWAYS}, {@link #ABSENT} or the version that the key
 *     must have
 */
public record TableWrite(
    long request, ChunkId chunk, byte[] entries, long[] conditions, ActorRef<TableWritten> replyTo)
    implements OwnerMessage.Request, DataMessage {

  public static final long ALWAYS = -1;

  public static final long ABSENT = 0;

  @Override
  public void refuse(ReadStatus reason, NodeName owner) {
    replyTo.tell(TableWritten.of(this, owner, TableStatus.of(reason)));
  }

  @Override
  public long bytes() {
    return entries.length;
  }
}
