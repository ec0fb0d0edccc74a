package dev.ringo.replica;

import dev.ringo.replica.store.HostMetadata;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The chunk states of a node without a cluster. */
public final class FakeMetadata implements HostMetadata {

  private final Map<ChunkId, ChunkState> states = new ConcurrentHashMap<>();
  private volatile CompletableFuture<Void> saved = CompletableFuture.completedFuture(null);
  private volatile Consumer<ChunkId> listener = chunk -> {};

  public static ChunkState active(
      ChunkInfo chunk, Epoch epoch, List<ReplicaId> inSync, ReplicaId... outOfSync) {
    return new ChunkState(
        chunk,
        epoch,
        1,
        ChunkState.Status.ACTIVE,
        inSync,
        List.of(outOfSync),
        LogPosition.ORIGIN,
        false);
  }

  /** Leaves the states unsaved until the result is completed. */
  public CompletableFuture<Void> holdSaving() {
    saved = new CompletableFuture<>();
    return saved;
  }

  @Override
  public CompletionStage<Void> whenSaved() {
    return saved;
  }

  public void put(ChunkState state) {
    states.put(state.info().id(), state);
    listener.accept(state.info().id());
  }

  @Override
  public Optional<ChunkState> find(ChunkId chunk) {
    return Optional.ofNullable(states.get(chunk));
  }

  @Override
  public void subscribe(Consumer<ChunkId> host) {
    listener = host;
  }

  /** No drop needs a check of the other replicas. */
  @Override
  public int highestReplicaCount(ChunkInfo chunk) {
    return 0;
  }

  @Override
  public boolean hasSuccessor(ChunkInfo chunk) {
    return states.containsKey(chunk.at(chunk.number() + 1).id());
  }
}
