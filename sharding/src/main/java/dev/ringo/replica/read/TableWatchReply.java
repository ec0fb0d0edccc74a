package dev.ringo.replica.read;

import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.rpc.DataMessage;
import dev.ringo.rpc.Reply;
import dev.ringo.storage.log.WatchPosition;
import java.util.List;

/**
 * The next changes for a watcher of a table's partition.
 *
 * @param isReset whether the watcher must discard its state. All live entries follow
 * @param changes entries in the order of the log, including tombstones
 * @param position the watcher's position after these changes
 * @param isCaughtUp whether there were no more changes
 */
public record TableWatchReply(
    long request,
    ReadStatus status,
    boolean isReset,
    List<TableValue> changes,
    WatchPosition position,
    boolean isCaughtUp)
    implements DataMessage, Reply {

  public TableWatchReply {
    changes = List.copyOf(changes);
  }

  /** Returns the position after one of the changes, for a watcher that has asked {@code from}. */
  public WatchPosition positionAfter(WatchPosition from, TableValue change) {
    boolean isListing = position.known() >= position.next();
    long known = isListing ? position.known() : isReset ? 0 : from.known();
    return new WatchPosition(change.version() + 1, Math.max(known, change.version()));
  }

  public static TableWatchReply failed(long request, ReadStatus status) {
    return new TableWatchReply(request, status, false, List.of(), WatchPosition.START, false);
  }
}
