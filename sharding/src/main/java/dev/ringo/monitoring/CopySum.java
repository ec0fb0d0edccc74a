package dev.ringo.monitoring;

import dev.ringo.cluster.MissingNode;
import dev.ringo.monitoring.NodeHealth.Filling;
import dev.ringo.replica.PublishedCopy;
import dev.ringo.replica.StoreHealth;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Copies;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Predicate;

/** The sum of the states of one node's copies. */
final class CopySum {

  private static final Comparator<Filling> LEAST_FIRST = Comparator.comparingLong(Filling::behind);

  private final NodeId self;
  private final Ring ring;
  private final Predicate<ReplicaId> isThere;
  private final Set<ChunkId> owned;
  private final long known;
  private final BitSet absent;
  private final BitSet held = new BitSet();
  private final Predicate<PublishedCopy> isLate;
  private final Predicate<PublishedCopy> mayBeGivenUp;
  private final PriorityQueue<Filling> moving = new PriorityQueue<>(LEAST_FIRST);
  private int chunks;
  private int incomplete;
  private int unavailable;
  private int forced;
  private int copiesWanted;
  private int filling;
  private int leaving;
  private int ownersElsewhere;
  private long behind;

  /**
   * Creates an empty sum.
   *
   * @param known the chunks in the catalog, which are read now: a new chunk has copies before the
   *     catalog lists it
   * @param isThere whether a replica can be reached
   * @param owned chunks whose owners run on this node
   * @param isLate whether a copy has lacked entries for longer than they take to arrive
   * @param mayBeGivenUp whether the other copies may have continued without a copy
   */
  CopySum(
      NodeId self,
      Ring ring,
      Set<ChunkId> known,
      Predicate<ReplicaId> isThere,
      Set<ChunkId> owned,
      Predicate<PublishedCopy> isLate,
      Predicate<PublishedCopy> mayBeGivenUp) {
    this.self = self;
    this.ring = ring;
    this.known = known.size();
    this.absent = AbsentChunks.bitsOf(known);
    this.isThere = isThere;
    this.owned = owned;
    this.isLate = isLate;
    this.mayBeGivenUp = mayBeGivenUp;
  }

  void add(PublishedCopy copy) {
    ChunkId chunk = copy.info().id();
    boolean wanted = ring.placement(chunk, copy.info().replicationFactor()).contains(self);
    boolean counts = copy.copies().contains(copy.replica());
    if (speaks(copy, isThere)) {
      speak(copy);
    }
    // A copy that is being filled is of no use without a copy to fill it from.
    if (counts || copy.copies().members().stream().anyMatch(isThere)) {
      held.set(AbsentChunks.bitOf(chunk));
    }
    boolean late = isLate.test(copy);
    behind += copy.lacks();
    if (counts && (late || mayBeGivenUp.test(copy))) {
      incomplete++;
    }
    if (!wanted) {
      leaving++;
    } else if (!counts || late) {
      fill(copy);
    }
    if (owned.contains(chunk) && !ring.isEmpty() && !ring.ownerOf(chunk.shard()).equals(self)) {
      ownersElsewhere++;
    }
  }

  /** Adds copies that exist on this node and were not read yet, perhaps as the disk fails. */
  void addUnread(Set<ChunkId> copies) {
    incomplete += copies.size();
    filling += copies.size();
    held.or(AbsentChunks.bitsOf(copies));
  }

  /**
   * Whether a copy speaks for its chunk, because it is the first reachable one. A node that stops
   * sees no members any more, so its copies do not speak.
   */
  static boolean speaks(PublishedCopy copy, Predicate<ReplicaId> isThere) {
    return copy.copies().members().stream()
        .filter(isThere)
        .min(Comparator.naturalOrder())
        .filter(copy.replica()::equals)
        .isPresent();
  }

  private void speak(PublishedCopy copy) {
    Copies copies = copy.copies();
    boolean isEverywhere = copy.info().replicationFactor() == ChunkInfo.ALL;
    int wanted = isEverywhere ? ring.nodes().size() : copy.info().replicationFactor();
    long there = copies.members().stream().filter(isThere).count();
    chunks++;
    copiesWanted = Math.max(copiesWanted, wanted);
    if (there < wanted) {
      incomplete++;
    }
    if (copy.wentOnFromFew()) {
      forced++;
    }
    if (there < copies.majority() && !copy.isClosed()) {
      unavailable++;
    }
  }

  private void fill(PublishedCopy copy) {
    filling++;
    moving.add(new Filling(copy.info(), copy.log().last(), copy.lacks()));
    if (moving.size() > NodeHealth.MOST_MOVING) {
      moving.poll();
    }
  }

  /** Returns the chunks of which this node has a useful copy, as bits of {@link AbsentChunks}. */
  BitSet held() {
    return held;
  }

  /**
   * Counts the chunks of the last sum as present. Otherwise a single copy that moves between the
   * reports of two nodes could be absent in both, on the client's second look as well.
   */
  void addHeldBefore(BitSet before) {
    absent.andNot(before);
  }

  NodeHealth toHealth(List<MissingNode> missingNodes, StoreHealth.Report disk) {
    absent.andNot(held);
    List<Filling> most = moving.stream().sorted(LEAST_FIRST.reversed()).toList();
    return new NodeHealth(
        known,
        chunks,
        incomplete,
        unavailable,
        forced,
        copiesWanted,
        filling,
        leaving,
        ownersElsewhere,
        behind,
        most,
        missingNodes,
        disk,
        Map.of(),
        OutdatedCopies.NONE,
        AbsentChunks.of(absent));
  }
}
