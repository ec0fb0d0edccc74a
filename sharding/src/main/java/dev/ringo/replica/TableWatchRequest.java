package dev.ringo.replica;

import akka.actor.typed.ActorRef;
import dev.ringo.storage.log.TableChanges;
import dev.ringo.storage.log.TableLog;
import dev.ringo.storage.log.TablePlace;
import dev.ringo.replica.CopyReader.ReadStatus;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeName;
import java.util.Optional;

/**
 * A request for the changes in a table's partition after a place.
 *
 * @param replica the copy that is asked; empty for the owner
 * @param key the only key that is watched; empty for all keys
 * @param maxBytes approximate size of the answer, which has at least one change if there is any
 * @param waits whether the owner answers only when there are changes. It soon forgets the request,
 *     so the watcher has to repeat it. If false, the answer has the changes that were committed
 *     when the request arrived, if any
 * @param upTo index up to which the partition is committed, at least
 */
public record TableWatchRequest(
    Optional<ReplicaId> replica,
    ChunkId chunk,
    TablePlace from,
    Optional<byte[]> key,
    int maxBytes,
    boolean waits,
    long upTo,
    long request,
    ActorRef<TableWatchReply> replyTo)
    implements TableRequest {

  @Override
  public TableWatchRequest by(ReplicaId copy, long committed) {
    return new TableWatchRequest(
        Optional.of(copy), chunk, from, key, maxBytes, waits, committed, request, replyTo);
  }

  @Override
  public void refuse(ReadStatus why, NodeName owner) {
    replyTo.tell(TableWatchReply.failed(request, why));
  }

  /** Whether the answer may have to sort the map, which takes a second for a million keys. */
  boolean isLong(PublishedCopy copy) {
    return isOf(copy) && key.isEmpty() && TableChanges.isOutOfMap(copy.table(), from);
  }

  /** Whether a copy, which may be null, is the one that is asked. */
  private boolean isOf(PublishedCopy copy) {
    return copy != null && copy.info().isTable() && replica.equals(Optional.of(copy.replica()));
  }

  /**
   * Returns the answer.
   *
   * @param copy the copy of the partition on this node; null if there is none
   */
  TableWatchReply answer(PublishedCopy copy) {
    if (!isOf(copy)) {
      return TableWatchReply.failed(request, ReadStatus.NO_COPY);
    }
    TableLog table = copy.table();
    if (upTo > table.last() || !table.isComplete()) {
      return TableWatchReply.failed(request, ReadStatus.UNAVAILABLE);
    }
    long committed = Math.max(upTo, copy.committed());
    TableChanges changes =
        key.map(one -> TableChanges.ofKey(table, copy.log(), committed, from, one, maxBytes))
            .orElseGet(() -> TableChanges.of(table, copy.log(), committed, from, maxBytes));
    return new TableWatchReply(
        request,
        ReadStatus.OK,
        changes.isReset(),
        changes.changes().stream()
            .map(entry -> new TableValue(entry.version(), entry.frames()))
            .toList(),
        changes.place(),
        changes.isWhole());
  }
}
