package dev.ringo.entity;

import dev.ringo.ring.NodeName;
import dev.ringo.rpc.DataMessage;
import dev.ringo.rpc.Reply;
import java.util.Arrays;

/**
 * The answer to a {@link TableWrite}.
 *
 * @param statuses of the entries in order; a single one stands for all
 * @param versions of the stored entries; after a conflict, the version of the key, 0 if it has no
 *     value. Then the positions of the entries that the log had before the write arrived, which
 *     nodes of the last release omit and ignore
 * @param horizonSeconds an entry whose status is {@code FORGOTTEN} needs an id above this second
 */
public record TableWritten(
    long request, NodeName owner, TableStatus[] statuses, long[] versions, long horizonSeconds)
    implements DataMessage, Reply {

  /** Creates a reply with one status for all entries. */
  static TableWritten of(TableWrite write, NodeName owner, TableStatus status) {
    return new TableWritten(write.request(), owner, new TableStatus[] {status}, new long[0], 0);
  }

  /** Whether the log had an entry before the write arrived. Takes its position in the write. */
  public boolean wasKnown(int item) {
    return versions.length > statuses.length
        && Arrays.binarySearch(versions, statuses.length, versions.length, item) >= 0;
  }
}
