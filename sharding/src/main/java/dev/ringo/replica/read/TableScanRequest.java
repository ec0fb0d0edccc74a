package dev.ringo.replica.read;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeName;
import java.util.Optional;

/**
 * A request for a page of the entries of a table's partition.
 *
 * @param replica the target replica; empty for the owner, which asks one of the replicas
 * @param scan number of the scan; 0 for a new one, which shows the state at {@code upTo}, or at a
 *     later commit index
 * @param from number of the page's first entry
 * @param maxBytes maximum size of the page; 0 to only count the entries
 */
public record TableScanRequest(
    Optional<ReplicaId> replica,
    ChunkId chunk,
    long scan,
    int from,
    boolean keysOnly,
    int maxBytes,
    long upTo,
    long request,
    ActorRef<TablePage> replyTo)
    implements TableRequest {

  @Override
  public TableScanRequest forReplica(ReplicaId target, long committed) {
    return new TableScanRequest(
        Optional.of(target), chunk, scan, from, keysOnly, maxBytes, committed, request, replyTo);
  }

  @Override
  public void refuse(ReadStatus reason, NodeName owner) {
    replyTo.tell(TablePage.failed(request, reason));
  }
}
