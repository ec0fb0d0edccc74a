package dev.ringo.monitoring;

import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Tracks which chunks are in the catalog and which have a replica on this node, and maintains the
 * node's {@link AbsentChunks}. Only groups that changed are encoded again. Not thread-safe.
 */
final class ChunkPresence {

  /** Time within which a client rechecks missing chunks. */
  private static final Duration RECHECK_TIME = Duration.ofSeconds(30);

  private record Members(Set<ChunkId> known, Set<ChunkId> held) {}

  private final List<Members> members =
      Stream.generate(() -> new Members(new TreeSet<>(), new HashSet<>()))
          .limit(AbsentChunks.GROUPS)
          .toList();

  /**
   * Chunks that are no longer held, but count as held in one more report. Otherwise a single
   * replica that moves between the reports of two nodes could be absent in both, on the recheck as
   * well.
   */
  private final Set<ChunkId> released = new HashSet<>();

  private final BitSet changedGroups = new BitSet();
  private final BitSet hashes = new BitSet();
  private final Map<Integer, AbsentChunks.Group> groups = new TreeMap<>();
  private AbsentChunks absent = AbsentChunks.NONE;
  private long reportedNanos;

  void update(ChunkId chunk, boolean isKnown, boolean isHeld) {
    Members group = members.get(groupOf(chunk));
    boolean isChanged = isKnown ? group.known().add(chunk) : group.known().remove(chunk);
    if (isHeld) {
      released.remove(chunk);
      isChanged |= group.held().add(chunk);
    } else if (group.held().contains(chunk)) {
      released.add(chunk);
    }
    if (isChanged) {
      changedGroups.set(groupOf(chunk));
    }
  }

  private static int groupOf(ChunkId chunk) {
    return AbsentChunks.bitOf(chunk) / AbsentChunks.BITS_PER_GROUP;
  }

  long known() {
    return members.stream().mapToLong(group -> group.known().size()).sum();
  }

  /** Like {@link #report}, but a chunk that is no longer held is absent at once. */
  AbsentChunks snapshot() {
    release();
    return report(reportedNanos);
  }

  AbsentChunks report(long nowNanos) {
    if (nowNanos - reportedNanos >= RECHECK_TIME.toNanos()) {
      release();
    }
    if (!changedGroups.isEmpty()) {
      changedGroups.stream().forEach(this::encode);
      changedGroups.clear();
      absent = new AbsentChunks(AbsentChunks.wordsOf(hashes), List.copyOf(groups.values()));
    }
    reportedNanos = nowNanos;
    release();
    return absent;
  }

  private void release() {
    for (ChunkId chunk : released) {
      members.get(groupOf(chunk)).held().remove(chunk);
      changedGroups.set(groupOf(chunk));
    }
    released.clear();
  }

  private void encode(int number) {
    Members group = members.get(number);
    hashes.clear(number * AbsentChunks.BITS_PER_GROUP, (number + 1) * AbsentChunks.BITS_PER_GROUP);
    BitSet byRank = new BitSet();
    int rank = 0;
    long digest = 0;
    for (ChunkId chunk : group.known()) {
      digest ^= chunk.position().high();
      byRank.set(rank++, !group.held().contains(chunk));
      hashes.set(AbsentChunks.bitOf(chunk));
    }
    group.held().forEach(chunk -> hashes.clear(AbsentChunks.bitOf(chunk)));
    if (byRank.isEmpty()) {
      groups.remove(number);
    } else {
      groups.put(number, new AbsentChunks.Group(number, digest, AbsentChunks.wordsOf(byRank)));
    }
  }
}
