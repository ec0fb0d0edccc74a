package dev.ringo.replica;

import dev.ringo.replication.Epoch;
import dev.ringo.replication.ReplicaId;

/**
 * A replica of a table that was created twice, whose log is not the one that is served.
 *
 * @param epoch the verdict is void once the replica follows a higher epoch
 */
public record LosingReplica(ReplicaId replica, Epoch epoch) {}
