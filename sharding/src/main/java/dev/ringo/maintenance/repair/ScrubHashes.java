package dev.ringo.maintenance.repair;

import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.storage.log.HashTree;
import dev.ringo.storage.log.LeafHashes;
import dev.ringo.storage.log.StoredLog;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The hashes from the last scrub of each replica, with which other nodes compare theirs. Leaves are
 * kept only for the most recent scrubs, and roots for all. If another node finds that a root
 * differs, the replica is scrubbed again and compared with that node's fresh leaves. Thread-safe.
 */
final class ScrubHashes {

  private record Root(long upTo, HashTree.Node top, List<byte[]> hash) {}

  /**
   * The roots are those over the whole log, and over the {@code covered} entries of full leaves.
   */
  private record Summary(ReplicaId replica, long covered, List<Root> roots) {}

  private final long maxLeaves;
  private final Consumer<ChunkId> requestScrub;
  private final Map<ChunkId, Summary> summaries = new HashMap<>();

  /** The oldest scrub first. */
  private final Map<ChunkId, LeafHashes> recent = new LinkedHashMap<>();

  private long leafCount;

  /**
   * Creates an empty store.
   *
   * @param maxLeaves the number of leaves to keep. Those of the latest scrub are always kept
   */
  ScrubHashes(long maxLeaves, Consumer<ChunkId> requestScrub) {
    this.maxLeaves = maxLeaves;
    this.requestScrub = requestScrub;
  }

  /** Records a completed scrub. Blocks to read the last leaf. */
  void put(ChunkId chunk, ReplicaId replica, StoredLog log, LeafHashes leaves) {
    List<Root> roots =
        Stream.of(leaves.next() - 1, leaves.covered())
            .filter(upTo -> upTo > 0)
            .flatMap(
                upTo ->
                    leaves.tree(log, upTo).stream()
                        .map(tree -> new Root(upTo, tree.top(), List.copyOf(tree.root()))))
            .toList();
    synchronized (this) {
      remove(chunk);
      leafCount += weightOf(leaves);
      while (leafCount > maxLeaves && !recent.isEmpty()) {
        evict(recent.keySet().iterator().next());
      }
      recent.put(chunk, leaves);
      summaries.put(chunk, new Summary(replica, leaves.covered(), roots));
    }
  }

  synchronized void remove(ChunkId chunk) {
    summaries.remove(chunk);
    evict(chunk);
  }

  private void evict(ChunkId chunk) {
    LeafHashes leaves = recent.remove(chunk);
    leafCount -= leaves == null ? 0 : weightOf(leaves);
  }

  private static long weightOf(LeafHashes leaves) {
    return 1 + leaves.covered() / HashTree.LEAF;
  }

  private synchronized Optional<Summary> summaryOf(ChunkId chunk, ReplicaId replica) {
    return Optional.ofNullable(summaries.get(chunk)).filter(it -> it.replica().equals(replica));
  }

  /** Returns the number of entries in the full leaves of a replica's last scrub. */
  long covered(ChunkId chunk, ReplicaId replica) {
    return summaryOf(chunk, replica).map(Summary::covered).orElse(0L);
  }

  /**
   * Returns the hashes below a node of the tree over a log up to an index; none if they are not
   * known. May block to read the last leaf.
   */
  List<byte[]> childrenOf(
      ChunkId chunk, ReplicaId replica, StoredLog log, long upTo, HashTree.Node node) {
    Optional<Summary> summary;
    Optional<LeafHashes> leaves;
    synchronized (this) {
      summary = summaryOf(chunk, replica);
      leaves = summary.map(any -> recent.get(chunk));
    }
    if (leaves.isPresent()) {
      return leaves.get().tree(log, upTo).map(tree -> tree.childrenOf(node)).orElse(List.of());
    }
    for (Root root : summary.map(Summary::roots).orElse(List.of())) {
      if (root.upTo() == upTo && root.top().equals(node)) {
        return root.hash();
      } else if (root.upTo() == upTo) {
        // A comparison descends only below a root that differs.
        requestScrub.accept(chunk);
      }
    }
    return List.of();
  }
}
