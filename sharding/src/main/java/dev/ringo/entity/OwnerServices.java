package dev.ringo.entity;

import dev.ringo.metadata.MemberServices;
import dev.ringo.monitoring.LoadTotals;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.read.OwnerMessage;
import java.util.function.Consumer;

/**
 * The services that all owners on a node use.
 *
 * @param otherOwners sends a message to the owner of another chunk
 */
record OwnerServices(
    MemberServices member,
    LocalReplicaInventory local,
    LoadTotals totals,
    Consumer<OwnerMessage.ForChunk> otherOwners) {}
