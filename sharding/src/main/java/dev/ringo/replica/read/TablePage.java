package dev.ringo.replica.read;

import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replication.ReplicaId;
import dev.ringo.rpc.DataMessage;
import dev.ringo.rpc.Reply;
import java.util.List;
import java.util.Optional;

/**
 * A page of a scan.
 *
 * @param size number of entries in the whole scan
 * @param next number of the next page's first entry; 0 if there is none
 */
public record TablePage(
    long request,
    ReadStatus status,
    Optional<ReplicaId> replica,
    long scan,
    int size,
    int next,
    List<TableValue> values)
    implements DataMessage, Reply {

  public TablePage {
    values = List.copyOf(values);
  }

  public static TablePage failed(long request, ReadStatus status) {
    return new TablePage(request, status, Optional.empty(), 0, 0, 0, List.of());
  }
}
