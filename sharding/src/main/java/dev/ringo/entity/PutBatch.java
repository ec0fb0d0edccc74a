package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replication.Appender.Origin;
import dev.ringo.replication.PutCondition;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeName;
import dev.ringo.rpc.DataMessage;
import java.util.List;
import java.util.Optional;

/**
 * A request to append entries.
 *
 * @param all whether to reply only when all replicas have the entries
 * @param entries complete entries, as frames
 */
public record PutBatch(
    long request,
    ChunkId chunk,
    boolean all,
    Origin origin,
    byte[] entries,
    ActorRef<PutReply> replyTo)
    implements PutRequest, DataMessage {

  @Override
  public PutBatch batch() {
    return this;
  }

  @Override
  public List<Optional<PutCondition>> conditions() {
    return List.of();
  }

  @Override
  public void refuse(ReadStatus reason, NodeName owner) {
    replyTo.tell(PutReply.of(this, owner, PutReply.refused(reason)));
  }

  @Override
  public long bytes() {
    return entries.length;
  }
}
