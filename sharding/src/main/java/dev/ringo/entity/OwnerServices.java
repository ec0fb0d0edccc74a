package dev.ringo.entity;

import dev.ringo.metadata.MemberServices;
import dev.ringo.monitoring.LoadTotals;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.read.OwnerMessage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The services that all owners on a node use.
 *
 * @param typicalLatency of the stores, in nanoseconds
 * @param otherOwners sends a message to the owner of another chunk
 */
record OwnerServices(
    MemberServices member,
    LocalReplicaInventory local,
    LoadTotals totals,
    LongSupplier typicalLatency,
    Consumer<OwnerMessage.ForChunk> otherOwners) {}
