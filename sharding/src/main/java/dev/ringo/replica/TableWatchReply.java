package dev.ringo.replica;

import dev.ringo.storage.log.TablePlace;
import dev.ringo.replica.CopyReader.ReadStatus;
import dev.ringo.rpc.DataMessage;
import dev.ringo.rpc.Reply;
import java.util.List;

/**
 * The next changes for a watcher of a table's partition.
 *
 * @param isReset whether the watcher must forget the state that it has. All live entries follow
 * @param changes entries in the order of the log, including tombstones
 * @param place the watcher's place after these changes
 * @param isWhole whether there were no more changes
 */
public record TableWatchReply(
    long request,
    ReadStatus status,
    boolean isReset,
    List<TableValue> changes,
    TablePlace place,
    boolean isWhole)
    implements DataMessage, Reply {

  public TableWatchReply {
    changes = List.copyOf(changes);
  }

  /** Returns the place after one of the changes, for a watcher that has asked {@code from}. */
  public TablePlace placeAfter(TablePlace from, TableValue change) {
    boolean isListing = place.known() >= place.next();
    long known = isListing ? place.known() : isReset ? 0 : from.known();
    return new TablePlace(change.version() + 1, Math.max(known, change.version()));
  }

  public static TableWatchReply failed(long request, ReadStatus status) {
    return new TableWatchReply(request, status, false, List.of(), TablePlace.START, false);
  }
}
