package dev.ringo.maintenance.repair;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.proof.MerkleTree;
import dev.ringo.replication.Batch;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.log.HashTree;
import dev.ringo.storage.log.LeafHashes;
import dev.ringo.storage.log.MemoryEntries;
import dev.ringo.storage.log.StoredLog;
import java.io.ByteArrayOutputStream;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BiFunction;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class LeafHashesTest {

  private static final int ENTRIES = 40_000;

  /** Returns a log with batches of random sizes. One entry may be replaced by a different one. */
  private static StoredLog log(long seed, int other) {
    Random random = new Random(seed);
    StoredLog log = new StoredLog(new MemoryEntries(), true, bytes -> {});
    for (int next = 1; next <= ENTRIES; ) {
      int count = Math.min(ENTRIES - next + 1, 1 + random.nextInt(100));
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      for (int index = next; index < next + count; index++) {
        byte[] value = {(byte) (index == other ? 1 : 0)};
        bytes.writeBytes(Frame.encode(new EntryId(index), 0, new byte[] {(byte) index}, value));
      }
      log.add(new Batch(new Epoch(1, 1), next, count, Batch.Kind.DATA, bytes.toByteArray()), 0);
      next += count;
    }
    return log;
  }

  private static HashTree tree(StoredLog log, int batchBytes, long upTo) {
    LeafHashes leaves = new LeafHashes();
    while (leaves.next() <= ENTRIES) {
      assertThat(leaves.read(log, ENTRIES, batchBytes, batch -> {})).isPositive();
    }
    assertThat(leaves.covered()).isEqualTo(ENTRIES / HashTree.LEAF * HashTree.LEAF);
    return leaves.tree(log, upTo).orElseThrow();
  }

  private static List<Integer> differing(HashTree one, HashTree other) {
    return one.differingLeaves(other::childrenOf);
  }

  @Test
  void theSameLogHasTheSameTreeHoweverItIsRead() {
    for (long upTo : new long[] {1, HashTree.LEAF, 20_000, ENTRIES}) {
      HashTree one = tree(log(1, 0), 5_000, upTo);
      HashTree other = tree(log(2, 0), 333_333, upTo);
      assertThat(one.leaves()).isEqualTo((int) ((upTo + HashTree.LEAF - 1) / HashTree.LEAF));
      assertThat(differing(one, other)).isEmpty();
    }
  }

  @Test
  void anEntryThatDiffersIsInItsLeaf() {
    for (int index : new int[] {1, HashTree.LEAF, HashTree.LEAF + 1, 30_000, ENTRIES}) {
      HashTree other = tree(log(2, index), 100_000, ENTRIES);
      assertThat(differing(tree(log(1, 0), 100_000, ENTRIES), other))
          .containsExactly((index - 1) / HashTree.LEAF);
    }
  }

  /** Otherwise the comparison would skip what differs beside two damaged entries. */
  @Test
  void twoDamagedReplicasDiffer() {
    assertThat(differing(damagedTree(), damagedTree())).containsExactly(0);
  }

  private static HashTree damagedTree() {
    byte[] entry = Frame.encode(new EntryId(1), 0, new byte[1], new byte[1]);
    entry[entry.length - 5] ^= 1;
    StoredLog log = new StoredLog(new MemoryEntries(), true, bytes -> {});
    log.add(new Batch(new Epoch(1, 1), 1, 1, Batch.Kind.DATA, entry), 0);
    return new LeafHashes().tree(log, 1).orElseThrow();
  }

  /** Proofs use the same tree as the comparison of replicas. */
  @Test
  void proofsLeadToTheRootOfTheTree() {
    StoredLog log = log(1, 0);
    LeafHashes leaves = new LeafHashes();
    leaves.read(log, ENTRIES, Integer.MAX_VALUE, batch -> {});
    for (int size : new int[] {1, 1000, HashTree.LEAF, 3 * HashTree.LEAF, 20_000, ENTRIES}) {
      MerkleTree.Hashes hashes = leaves.hashes(log, size);
      byte[] root = leaves.tree(log, size).orElseThrow().root().get(0);
      assertThat(hashes.over(0, size)).isEqualTo(root);
      for (int index : new int[] {0, size / 3, size - 1}) {
        List<byte[]> path = MerkleTree.inclusion(hashes, index, size);
        assertThat(MerkleTree.rootOf(hashes.over(index, index + 1L), index, size, path))
            .isEqualTo(root);
        byte[] earlier = hashes.over(0, index + 1L);
        List<byte[]> growth = MerkleTree.consistency(hashes, index + 1L, size);
        assertThat(MerkleTree.isConsistent(index + 1L, earlier, size, root, growth)).isTrue();
      }
    }
  }

  @Test
  void theTreeNeedsNoHashesOfEntriesOnceAllAreRead() {
    StoredLog log = log(1, 0);
    LeafHashes leaves = new LeafHashes();
    leaves.read(log, ENTRIES, Integer.MAX_VALUE, batch -> {});
    leaves.end();
    HashTree all = leaves.tree(log, ENTRIES).orElseThrow();
    assertThat(differing(all, tree(log, 333_333, ENTRIES))).isEmpty();
  }

  @Test
  void anUnreadRangeHasNoTree() {
    LeafHashes leaves = new LeafHashes();
    StoredLog log = log(1, 0);
    leaves.read(log, 2_000, 1_000_000, batch -> {});
    assertThat(leaves.tree(log, 2 * HashTree.LEAF)).isEmpty();
    assertThat(leaves.tree(log, HashTree.LEAF + 1)).isPresent();
  }

  /** The hashes live until the next scrub, and the replica may be replaced long before. */
  @Test
  void theHashesOfAReplicaDoNotKeepItInMemory() {
    LeafHashes leaves = new LeafHashes();
    WeakReference<StoredLog> log = readInto(leaves);
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () -> {
              System.gc();
              return log.get() == null;
            });
    assertThat(leaves.next()).isEqualTo(ENTRIES + 1);
  }

  private static WeakReference<StoredLog> readInto(LeafHashes leaves) {
    StoredLog log = log(1, 0);
    leaves.read(log, ENTRIES, Integer.MAX_VALUE, batch -> {});
    return new WeakReference<>(log);
  }

  @Test
  void aDifferenceFromEvictedLeavesRequestsAnotherScrub() {
    StoredLog log = log(1, 0);
    LeafHashes leaves = new LeafHashes();
    leaves.read(log, ENTRIES, Integer.MAX_VALUE, batch -> {});
    ChunkId evicted = ChunkId.of(0, DomainName.of("d"));
    ChunkId recent = ChunkId.of(1, DomainName.of("d"));
    ReplicaId replica = new ReplicaId(NodeId.parse("0".repeat(32)), 1, 1);
    Set<ChunkId> requested = new HashSet<>();
    ScrubHashes hashes = new ScrubHashes(50, requested::add);
    hashes.put(evicted, replica, log, leaves);
    hashes.put(recent, replica, log, leaves);
    BiFunction<HashTree, ChunkId, List<Integer>> compare =
        (tree, chunk) ->
            tree.differingLeaves(node -> hashes.childrenOf(chunk, replica, log, ENTRIES, node));
    HashTree different = tree(log(2, 1), 100_000, ENTRIES);

    assertThat(compare.apply(tree(log, 100_000, ENTRIES), evicted)).isEmpty();
    assertThat(compare.apply(different, recent)).containsExactly(0);
    assertThat(requested).isEmpty();
    assertThat(compare.apply(different, evicted)).isNotEmpty();
    assertThat(requested).containsExactly(evicted);
  }
}
