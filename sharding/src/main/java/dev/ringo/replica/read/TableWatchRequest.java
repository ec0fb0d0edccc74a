package dev.ringo.replica.read;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeName;
import dev.ringo.storage.log.TableChanges;
import dev.ringo.storage.log.TableLog;
import dev.ringo.storage.log.WatchPosition;
import java.util.Optional;

/**
 * A request for the changes in a table's partition after a position.
 *
 * @param replica the target replica; empty for the owner
 * @param key the only key that is watched; empty for all keys
 * @param maxBytes approximate size of the reply, which has at least one change if there is any
 * @param waits whether this is a long poll, which the owner answers only when there are changes. It
 *     soon forgets the request, so the watcher has to repeat it. If false, the reply has the
 *     changes that were committed when the request arrived, if any
 * @param upTo index up to which the partition is committed, at least
 */
public record TableWatchRequest(
    Optional<ReplicaId> replica,
    ChunkId chunk,
    WatchPosition from,
    Optional<byte[]> key,
    int maxBytes,
    boolean waits,
    long upTo,
    long request,
    ActorRef<TableWatchReply> replyTo)
    implements TableRequest {

  @Override
  public TableWatchRequest forReplica(ReplicaId target, long committed) {
    return new TableWatchRequest(
        Optional.of(target), chunk, from, key, maxBytes, waits, committed, request, replyTo);
  }

  @Override
  public void refuse(ReadStatus reason, NodeName owner) {
    replyTo.tell(TableWatchReply.failed(request, reason));
  }

  /** Whether the reply may have to sort the map, which takes a second for a million keys. */
  boolean isExpensive(PublishedReplica target) {
    return isAddressedTo(target)
        && key.isEmpty()
        && TableChanges.isServedFromMap(target.table(), from);
  }

  /** Whether the request is addressed to this replica, which may be null. */
  private boolean isAddressedTo(PublishedReplica target) {
    return target != null
        && target.info().isTable()
        && replica.equals(Optional.of(target.replica()));
  }

  /**
   * Returns the reply.
   *
   * @param target the replica of the partition on this node; null if there is none
   */
  TableWatchReply execute(PublishedReplica target) {
    if (!isAddressedTo(target)) {
      return TableWatchReply.failed(request, ReadStatus.NO_REPLICA);
    }
    TableLog table = target.table();
    if (upTo > table.last() || !table.isComplete()) {
      return TableWatchReply.failed(request, ReadStatus.UNAVAILABLE);
    }
    long committed = Math.max(upTo, target.committed());
    TableChanges changes =
        key.map(one -> TableChanges.ofKey(table, target.log(), committed, from, one, maxBytes))
            .orElseGet(() -> TableChanges.of(table, target.log(), committed, from, maxBytes));
    return new TableWatchReply(
        request,
        ReadStatus.OK,
        changes.isReset(),
        changes.changes().stream()
            .map(entry -> new TableValue(entry.version(), entry.frames()))
            .toList(),
        changes.position(),
        changes.isCaughtUp());
  }
}
