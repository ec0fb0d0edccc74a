package dev.ringo.replica;

import akka.actor.typed.ActorSystem;
import dev.ringo.ring.ChunkId;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The resources that the copies of a node share.
 *
 * @param store the store of the copies' events
 * @param published the published states of the copies; thread-safe
 * @param limit the limit of the node's stored bytes, to which each copy adds its own
 * @param values the large values, which have files of their own; empty if the node has no disk
 */
public record NodeResources(
    NodeStore store,
    NavigableMap<ChunkId, PublishedCopy> published,
    StorageLimit limit,
    Optional<LocalValues> values) {

  /** Deletes what is left of a copy that was erased before this start. */
  public CompletionStage<Void> eraseLeftovers(ActorSystem<?> system, ChunkId chunk, String id) {
    return eraseValues(system, chunk, TableReplica.chunkOf(id).isPresent())
        .thenCompose(done -> store.deleteEmpty(system, id));
  }

  public CompletionStage<Void> eraseValues(ActorSystem<?> system, ChunkId chunk, boolean isTable) {
    return CompletableFuture.runAsync(
        () -> values.filter(here -> !isTable).ifPresent(here -> here.files().erase(chunk)),
        system.dispatchers().lookup(NodeStore.VALUE_THREADS));
  }
}
