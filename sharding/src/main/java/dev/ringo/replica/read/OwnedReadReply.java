package dev.ringo.replica.read;

import dev.ringo.replication.ConfirmedRead.ReadBasis;
import dev.ringo.rpc.DataMessage;
import dev.ringo.rpc.Reply;
import java.util.Optional;

/**
 * The reply to an {@link OwnedReadRequest}. It is valid only if other replicas confirm the epoch:
 * see {@link dev.ringo.replication.ConfirmedRead}.
 */
public sealed interface OwnedReadReply extends DataMessage, Reply
    permits OwnedReadRequest.OwnedValues, OwnedReadRequest.OwnedEntries {

  /**
   * Returns the epoch and the replicas that have to confirm it; empty if the node has no owner of
   * the chunk, or no replica that has all committed entries and can answer.
   */
  Optional<ReadBasis> basis();
}
