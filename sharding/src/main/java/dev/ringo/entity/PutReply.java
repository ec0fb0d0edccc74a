package dev.ringo.entity;

import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replication.Appender;
import dev.ringo.replication.PutStatus;
import dev.ringo.ring.NodeName;
import dev.ringo.rpc.DataMessage;
import dev.ringo.rpc.Reply;
import java.util.Arrays;

/**
 * The reply to a {@link PutBatch}.
 *
 * @param statuses of the entries in order; a single status applies to all
 * @param ids that the entries are stored under: where an idempotency key was known, the earlier id.
 *     If earlier chunks have any of the entries, one chunk number for each entry follows
 * @param horizonSeconds an entry whose status is {@code FORGOTTEN} needs an id above this second
 * @param chunks lower bound on the domain's chunk count
 */
public record PutReply(
    long request,
    NodeName owner,
    PutStatus[] statuses,
    long[] ids,
    long horizonSeconds,
    long chunks)
    implements DataMessage, Reply {

  /** Creates a reply with one status for all entries. */
  static PutReply of(PutBatch put, NodeName owner, PutStatus status) {
    return new PutReply(put.request(), owner, new PutStatus[] {status}, new long[0], 0, 0);
  }

  /** Creates the reply of the chunk with the given number. */
  static PutReply of(
      PutBatch put, NodeName owner, Appender.Outcome outcome, long number, long chunks) {
    long[] ids = outcome.ids();
    if (!outcome.earlierChunks().isEmpty()) {
      int count = ids.length;
      ids = Arrays.copyOf(ids, 2 * count);
      for (int item = 0; item < count; item++) {
        ids[count + item] = outcome.earlierChunks().getOrDefault(item, number);
      }
    }
    return new PutReply(
        put.request(), owner, outcome.statuses(), ids, outcome.horizonSeconds(), chunks);
  }

  /** Returns the number of the chunk that has a stored entry, given that of the replying chunk. */
  public long chunkOf(int item, long replying) {
    return ids.length == 2 * statuses.length ? ids[statuses.length + item] : replying;
  }

  /** Maps the reason why the owner is not serving to an entry status. */
  static PutStatus refused(ReadStatus reason) {
    return switch (reason) {
      case BUSY -> PutStatus.BUSY;
      case UNRECOVERABLE -> PutStatus.UNRECOVERABLE;
      case NO_REPLICA -> PutStatus.NO_REPLICA;
      case NO_SUCH_DOMAIN -> PutStatus.NO_SUCH_DOMAIN;
      case UNAVAILABLE, OK, DAMAGED, LOST, UNSORTED -> PutStatus.UNAVAILABLE;
    };
  }
}
