package dev.ringo.replica.read;

import dev.ringo.replication.ReplicaId;

/**
 * A request to read from a table's partition. The owner forwards it to a replica that has all
 * committed entries.
 */
public sealed interface TableRequest extends ReplicaReader.Command, OwnerMessage.Request
    permits TableReadRequest, TableScanRequest, TableWatchRequest {

  /**
   * Returns the same request to one replica.
   *
   * @param upTo index up to which the partition is committed
   */
  TableRequest forReplica(ReplicaId replica, long upTo);
}
