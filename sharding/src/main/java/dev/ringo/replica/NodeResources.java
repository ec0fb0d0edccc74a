package dev.ringo.replica;

import akka.actor.typed.ActorSystem;
import dev.ringo.metadata.MemberServices;
import dev.ringo.replica.blob.LocalBlobs;
import dev.ringo.replica.store.ErasedKeys;
import dev.ringo.replica.store.HostMetadata;
import dev.ringo.replica.store.NodeReplicas;
import dev.ringo.replica.store.NodeStore;
import dev.ringo.replica.store.StorageLimit;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.ring.ChunkId;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The resources that the replicas of a node share.
 *
 * @param store the store of the replicas' events
 * @param published the published states of the replicas; thread-safe
 * @param limit the limit of the node's stored bytes, to which each replica adds its own
 * @param blobs the blob store; empty if the node has no disk
 * @param active the chunks whose replica has an actor; thread-safe
 */
public record NodeResources(
    MemberServices member,
    ErasedKeys erased,
    StoreHealth health,
    NodeStore store,
    NodeReplicas published,
    StorageLimit limit,
    Optional<LocalBlobs> blobs,
    Set<ChunkId> active,
    HostMetadata metadata) {

  /** Deletes the leftovers of a replica whose events are deleted. */
  public CompletionStage<Void> deleteLeftovers(ActorSystem<?> system, ChunkId chunk, String id) {
    return deleteBlobs(system, chunk, id.startsWith(ChunkId.TABLE_PREFIX))
        .thenCompose(done -> store.deleteEmpty(system, id));
  }

  private CompletionStage<Void> deleteBlobs(ActorSystem<?> system, ChunkId chunk, boolean isTable) {
    return CompletableFuture.runAsync(
        () -> blobs.filter(local -> !isTable).ifPresent(local -> local.files().erase(chunk)),
        system.dispatchers().lookup(NodeStore.BLOB_DISPATCHER));
  }
}
