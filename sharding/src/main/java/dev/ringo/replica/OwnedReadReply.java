package dev.ringo.replica;

import dev.ringo.replication.ConfirmedRead.Standing;
import dev.ringo.rpc.DataMessage;
import dev.ringo.rpc.Reply;
import java.util.Optional;

/**
 * The answer to an {@link OwnedReadRequest}. Unless it is from a closed copy, it is valid only if
 * other copies confirm the epoch: see {@link dev.ringo.replication.ConfirmedRead}.
 */
public sealed interface OwnedReadReply extends DataMessage, Reply
    permits OwnedReadRequest.OwnedValues, OwnedReadRequest.OwnedEntries {

  /**
   * Returns the epoch and the copies that have to confirm it; empty if the node has no owner of the
   * chunk, or no copy that has all committed entries and can answer, or if a closed copy answers.
   */
  Optional<Standing> standing();
}
