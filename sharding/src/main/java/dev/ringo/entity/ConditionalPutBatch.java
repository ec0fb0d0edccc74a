package dev.ringo.entity;

import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replication.PutCondition;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeName;
import dev.ringo.rpc.DataMessage;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A {@link PutBatch} in which some entries have conditions, or all may destroy versions. The batch
 * of a mirror has one condition: the end of the log.
 */
public record ConditionalPutBatch(
    PutBatch batch, List<Optional<PutCondition>> conditions, Optional<Instant> unlockedAt)
    implements PutRequest, DataMessage {

  @Override
  public ChunkId chunk() {
    return batch.chunk();
  }

  @Override
  public long request() {
    return batch.request();
  }

  @Override
  public void refuse(ReadStatus reason, NodeName owner) {
    batch.refuse(reason, owner);
  }

  @Override
  public long bytes() {
    return batch.bytes();
  }
}
