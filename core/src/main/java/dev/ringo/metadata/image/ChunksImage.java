package dev.ringo.metadata.image;

import dev.ringo.replication.ChunkState;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.StoreId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/** The chunks and partitions, from the start of their creation until they expire or are deleted. */
public record ChunksImage(PSortedMap<ChunkId, ChunkState> byId) {
  public static final ChunksImage EMPTY = new ChunksImage(TreePMap.empty());

  public Optional<ChunkState> find(ChunkId chunk) {
    return Optional.ofNullable(byId.get(chunk));
  }

  ChunksImage with(ChunkState chunk) {
    return new ChunksImage(byId.plus(chunk.info().id(), chunk));
  }

  ChunksImage without(List<ChunkId> chunks) {
    return new ChunksImage(byId.minusAll(chunks));
  }

  /** Also finds the chunks that are still being created. */
  ChunksImage without(DomainName domain) {
    return without(
        byId.entrySet().stream()
            .filter(it -> it.getValue().info().domain().equals(domain))
            .map(Map.Entry::getKey)
            .toList());
  }

  /**
   * Takes the replicas of a store that may have lost writes out of sync. Ends all ownerships,
   * because any may have a learner there.
   *
   * @param isAccepted whether a chunk whose last in-sync replica this was may continue without an
   *     operator
   */
  public ChunksImage afterRollback(StoreId store, boolean isAccepted) {
    return map(
        chunk ->
            acceptingLossIf(
                isAccepted && !chunk.inSync().isEmpty(),
                chunk.distrusting(it -> it.storeId().equals(store))));
  }

  /** Removes the replicas of stores, and accepts the loss of what only they have. */
  public ChunksImage afterForgetting(List<StoreId> stores) {
    return map(
        chunk ->
            acceptingLossIf(
                !chunk.inSync().isEmpty(), chunk.without(it -> stores.contains(it.storeId()))));
  }

  /** Distrusts the in-sync replicas of open chunks, which lost records may have excluded. */
  public ChunksImage afterRecovery(DomainsImage domains) {
    return map(
        chunk ->
            chunk
                .distrusting(any -> !domains.hasSuccessor(chunk.info()))
                .acceptingLoss()
                .mayHaveServed());
  }

  private static ChunkState acceptingLossIf(boolean isAccepted, ChunkState chunk) {
    return isAccepted ? chunk.acceptingLoss() : chunk;
  }

  private ChunksImage map(UnaryOperator<ChunkState> change) {
    PSortedMap<ChunkId, ChunkState> changed = byId;
    for (Map.Entry<ChunkId, ChunkState> chunk : byId.entrySet()) {
      changed = changed.plus(chunk.getKey(), change.apply(chunk.getValue()));
    }
    return new ChunksImage(changed);
  }
}
