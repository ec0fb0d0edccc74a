package dev.ringo.replica;

import dev.ringo.replication.ReplicaId;

/**
 * A request to read from a table's partition. The owner passes it on to a copy that has all
 * committed entries.
 */
public sealed interface TableRequest extends CopyReader.Command, OwnerMessage.Request
    permits TableReadRequest, TableScanRequest, TableWatchRequest {

  /**
   * Returns the same request to one copy.
   *
   * @param upTo index up to which the partition is committed
   */
  TableRequest by(ReplicaId copy, long upTo);
}
