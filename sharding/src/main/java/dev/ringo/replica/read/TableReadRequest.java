package dev.ringo.replica.read;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeName;
import dev.ringo.storage.log.LocalLog;
import dev.ringo.storage.log.TableLog;
import java.util.List;
import java.util.Optional;

/**
 * A request for the values of keys of a table.
 *
 * @param replica the target replica, or empty as in {@link ReplicaReader.Read}
 * @param maxBytes maximum size of the entries, unless the first is larger; 0 for versions only
 * @param upTo index as of which to read; a later committed index may be used
 */
public record TableReadRequest(
    Optional<ReplicaId> replica,
    ChunkId chunk,
    List<byte[]> keys,
    int maxBytes,
    long upTo,
    long request,
    ActorRef<TableValues> replyTo)
    implements TableRequest {

  public TableReadRequest {
    keys = List.copyOf(keys);
  }

  /** Asks the owner for the values that the keys have when it gets the request. */
  public static TableReadRequest now(
      long request, ChunkId chunk, List<byte[]> keys, ActorRef<TableValues> replyTo) {
    return new TableReadRequest(
        Optional.empty(), chunk, keys, LocalLog.MAX_READ_BYTES, 0, request, replyTo);
  }

  @Override
  public TableReadRequest forReplica(ReplicaId target, long committed) {
    return new TableReadRequest(
        Optional.of(target), chunk, keys, maxBytes, committed, request, replyTo);
  }

  @Override
  public void refuse(ReadStatus reason, NodeName owner) {
    replyTo.tell(TableValues.failed(request, reason));
  }

  @Override
  public long bytes() {
    return keys.stream().mapToLong(key -> key.length).sum();
  }

  public TableValues execute(PublishedReplica target) {
    if (!target.info().isTable()) {
      return TableValues.failed(request, ReadStatus.NO_REPLICA);
    }
    TableLog table = target.table();
    long asOf = replica.isPresent() ? upTo : target.committed();
    if (asOf > table.last() || !table.isComplete()) {
      return TableValues.failed(request, ReadStatus.UNAVAILABLE);
    }
    return new TableValues(request, ReadStatus.OK, TableValue.of(table, keys, asOf, maxBytes));
  }
}
