package dev.ringo.replica.read;

import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.rpc.DataMessage;
import dev.ringo.rpc.Reply;
import java.util.List;

/** The values of the first keys that were asked for, as many as fit in a reply. */
public record TableValues(long request, ReadStatus status, List<TableValue> values)
    implements DataMessage, Reply {

  public TableValues {
    values = List.copyOf(values);
  }

  public static TableValues failed(long request, ReadStatus status) {
    return new TableValues(request, status, List.of());
  }
}
