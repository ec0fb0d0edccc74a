package dev.ringo.entity;

import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.entity.InventoryDiff.Compare;
import dev.ringo.entity.InventoryDiff.Differences;
import dev.ringo.entity.InventoryDiff.RemoteReplica;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Verifies that a chunk with a lost or lagging replica is fully replicated again after it was
 * reported to its owner. Until then it counts as incomplete, and is reported again. Holds at most
 * one check per chunk. Not thread-safe; does not block.
 */
final class CatchUpCheck {

  static final int PARALLELISM = 64;

  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

  private final Function<ChunkId, CompletableFuture<ReplicaCensus>> census;
  private final Set<ChunkId> waiting = new LinkedHashSet<>();
  private final Map<ChunkId, CompletableFuture<ReplicaCensus>> running = new HashMap<>();

  /** The end of each log at its last check. The replicas of a busy chunk are never all equal. */
  private final Map<ChunkId, Long> targets = new HashMap<>();

  /** Creates a check whose {@code census} never fails. */
  CatchUpCheck(Function<ChunkId, CompletableFuture<ReplicaCensus>> census) {
    this.census = census;
  }

  /** Asks the nodes for their replicas of a chunk. */
  static CompletableFuture<ReplicaCensus> takeCensus(ClusterView view, NodeId self, ChunkId chunk) {
    Membership membership = view.membership();
    Map<NodeId, Long> stores = membership.stores();
    InventoryDiff.Page probe = InventoryDiff.probe(self, chunk);
    Map<NodeId, RemoteReplica> replicas = new ConcurrentHashMap<>();
    CompletableFuture<Boolean> isAnswered = CompletableFuture.completedFuture(true);
    for (NodeId node : stores.keySet()) {
      if (membership.reachable().contains(node)) {
        isAnswered =
            isAnswered.thenCombine(
                view.<Compare, Differences>ask(
                    node, InventoryDiff.NAME, to -> new Compare(probe, to), REPLY_TIMEOUT),
                (others, reply) -> {
                  reply.ifPresent(page -> page.replicas().forEach(it -> replicas.put(node, it)));
                  return others && reply.isPresent();
                });
      }
    }
    return isAnswered.handle(
        (all, failure) -> new ReplicaCensus(stores, replicas, failure == null && all));
  }

  void request(ChunkId chunk) {
    if (!running.containsKey(chunk)) {
      waiting.add(chunk);
    }
  }

  /** Discards a check, because its result may predate a new suspicion. */
  void cancel(ChunkId chunk) {
    waiting.remove(chunk);
    running.remove(chunk);
  }

  /** Discards all state of a chunk that was deleted or has expired. */
  void forget(ChunkId chunk) {
    cancel(chunk);
    targets.remove(chunk);
  }

  /** Passes on the results of finished checks, and starts waiting ones. */
  void poll(Consumer<ChunkId> onReplicated, Consumer<ChunkId> onBehind) {
    for (ChunkId chunk : List.copyOf(running.keySet())) {
      if (running.get(chunk).isDone()) {
        (isReplicated(chunk, running.remove(chunk).join()) ? onReplicated : onBehind).accept(chunk);
      }
    }
    while (running.size() < PARALLELISM && !waiting.isEmpty()) {
      ChunkId chunk = waiting.iterator().next();
      waiting.remove(chunk);
      running.put(chunk, census.apply(chunk));
    }
  }

  private boolean isReplicated(ChunkId chunk, ReplicaCensus result) {
    Long target = targets.remove(chunk);
    boolean isReplicated = result.isReplicatedUpTo(target == null ? Long.MAX_VALUE : target);
    if (!isReplicated && result.isAnswered()) {
      targets.put(chunk, result.last());
    }
    return isReplicated;
  }
}
