package dev.ringo.replica.store;

import dev.ringo.metadata.ChunkStates;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import dev.ringo.ring.ChunkId;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The chunk states on which a node's replicas may act. Thread-safe. */
public interface HostMetadata {

  /**
   * Returns empty unless the node's metadata image has both the chunk and this process. Only then
   * does it reflect a rollback of the store.
   */
  Optional<ChunkState> find(ChunkId chunk);

  /** Returns the highest replica count that a chunk's domain or table has had. */
  int highestReplicaCount(ChunkInfo chunk);

  /** Whether a chunk's domain has a later one. */
  boolean hasSuccessor(ChunkInfo chunk);

  /**
   * Calls a listener, which must not block, after a state was added or changed. Bulk changes are
   * omitted: owners repeat the requests that wait for them.
   */
  void subscribe(Consumer<ChunkId> listener);

  /** Completes when the current states are on this node's disk. */
  CompletionStage<Void> whenSaved();

  static HostMetadata of(
      Supplier<MetadataImage> current,
      Supplier<CompletionStage<Void>> saved,
      ChunkStates states,
      long processUid) {
    return new HostMetadata() {
      @Override
      public Optional<ChunkState> find(ChunkId chunk) {
        MetadataImage image = current.get();
        return image.cluster().findProcess(processUid).flatMap(any -> image.chunks().find(chunk));
      }

      @Override
      public int highestReplicaCount(ChunkInfo chunk) {
        return current.get().domains().policy(chunk.domain()).replicas().highestOf(chunk);
      }

      @Override
      public boolean hasSuccessor(ChunkInfo chunk) {
        return current.get().domains().hasSuccessor(chunk);
      }

      @Override
      public CompletionStage<Void> whenSaved() {
        return saved.get();
      }

      @Override
      public void subscribe(Consumer<ChunkId> listener) {
        states.subscribe(listener, () -> {});
      }
    };
  }
}
