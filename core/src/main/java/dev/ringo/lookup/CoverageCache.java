package dev.ringo.lookup;

import dev.ringo.ring.NodeId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A caller's cache of the nodes' coverages of one domain, and of the plans and assignments derived
 * from them. These are recomputed only when a version, the candidates or the live chunks change. A
 * stale cache costs a round trip but cannot make an answer wrong, because assignments use only the
 * coverages of actual replies.
 *
 * <p>Thread-safe. Not final, so that the simulation can test broken variants.
 */
public class CoverageCache {

  private static final int MAX_ASSIGNMENTS = 256;

  private final Map<NodeId, Coverage> known = new HashMap<>();

  /** Assignments of {@link #live}, by the versions of the replies. */
  private final Map<Map<NodeId, Long>, ChunkAssignment> assignments = new HashMap<>();

  private ChunkSet live = ChunkSet.of(LongStream.empty());
  private Candidates candidates = new Candidates(Optional.empty(), List.of(), List.of());

  /** Equally small sets of nodes to ask, which take turns; empty if they must be recomputed. */
  private List<List<NodeId>> plans = List.of();

  private long turn;

  /** Returns the coverage in a node's last reply, or {@link Coverage#UNKNOWN}. */
  public synchronized Coverage of(NodeId node) {
    return known.getOrDefault(node, Coverage.UNKNOWN);
  }

  synchronized void learn(NodeId node, Coverage coverage) {
    if (of(node).version() != coverage.version()) {
      known.put(node, coverage);
      invalidate();
    }
  }

  private void invalidate() {
    plans = List.of();
    assignments.clear();
  }

  private void setLive(ChunkSet current) {
    if (!live.equals(current)) {
      invalidate();
    }
    live = current;
  }

  /** Assigns the live chunks to replies with these coverages. */
  public synchronized ChunkAssignment assign(ChunkSet liveChunks, Map<NodeId, Coverage> replies) {
    setLive(liveChunks);
    if (assignments.size() >= MAX_ASSIGNMENTS) {
      assignments.clear();
    }
    Map<NodeId, Long> versions = new HashMap<>();
    replies.forEach((node, coverage) -> versions.put(node, coverage.version()));
    return assignments.computeIfAbsent(
        versions, key -> new ChunkAssignment(liveChunks, replies, candidates.local()));
  }

  /** Returns the nodes to ask first: all responsive ones, unless fewer are known to suffice. */
  synchronized List<NodeId> plan(ChunkSet liveChunks, ChunkRange range, Candidates nodes) {
    setLive(liveChunks);
    if (!candidates.equals(nodes)) {
      candidates = nodes;
      plans = List.of();
      List<NodeId> responsive = nodes.responsive();
      known.keySet().removeIf(node -> !responsive.contains(node) && !nodes.slow().contains(node));
    }
    turn++;
    if (range.isSingleChunk()) {
      return Stream.concat(nodes.local().stream(), rotatedRemote(turn).stream())
          .filter(node -> of(node).contains(range.first()))
          .findFirst()
          .map(List::of)
          .orElseGet(nodes::responsive);
    }
    if (plans.isEmpty()) {
      plans = smallestPlans();
    }
    return plans.get(Math.floorMod(turn, plans.size()));
  }

  private List<NodeId> rotatedRemote(long distance) {
    List<NodeId> nodes = new ArrayList<>(candidates.remote());
    Collections.rotate(nodes, (int) distance);
    return nodes;
  }

  /** Minimum set cover is NP-hard, so this compares one minimal cover per rotation of the nodes. */
  private List<List<NodeId>> smallestPlans() {
    List<NodeId> all = candidates.responsive();
    if (candidates.remote().isEmpty() || !known.keySet().containsAll(all)) {
      return List.of(all);
    }
    List<List<NodeId>> covers =
        IntStream.range(0, candidates.remote().size())
            .mapToObj(distance -> minimalCover(rotatedRemote(distance)).orElse(all))
            .toList();
    int fewest = covers.stream().mapToInt(List::size).min().orElseThrow();
    return covers.stream().filter(cover -> cover.size() == fewest).toList();
  }

  /** Returns the local node, and each remote one that those before it cannot replace. */
  private Optional<List<NodeId>> minimalCover(List<NodeId> remote) {
    List<NodeId> chosen = new ArrayList<>(candidates.local().stream().toList());
    BitSet missing = live.toBits();
    chosen.forEach(local -> missing.andNot(of(local).chunks()));
    List<BitSet> missingBefore = new ArrayList<>();
    for (NodeId node : remote) {
      missingBefore.add((BitSet) missing.clone());
      missing.andNot(of(node).chunks());
    }
    if (!missing.isEmpty()) {
      return Optional.empty();
    }
    BitSet notChosen = live.toBits();
    for (int i = remote.size() - 1; i >= 0; i--) {
      if (missingBefore.get(i).intersects(notChosen)) {
        chosen.add(remote.get(i));
        notChosen.andNot(of(remote.get(i)).chunks());
      }
    }
    return Optional.of(List.copyOf(chosen));
  }
}
