package dev.ringo.lookup;

import static java.util.function.Predicate.not;

import dev.ringo.ring.NodeId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which nodes one lookup asks, and when it has enough replies. It asks the planned nodes
 * first, then all other responsive ones if chunks remain uncovered. It waits for slow nodes only if
 * that may save many direct reads.
 *
 * <p>The caller invokes {@link #advance} at the start and after each event, and eventually reports
 * a reply or a failure for each node that it asked. Not thread-safe.
 *
 * @param <R> the result of one node
 */
public final class LookupRound<R> {

  /** Up to this many chunks are read directly instead of waiting for a slow node. */
  static final int FEW_CHUNKS = 16;

  /** The results of the nodes that replied, and the chunks for which each one counts. */
  public record Replies<R>(Map<NodeId, R> results, ChunkAssignment assignment) {}

  private final CoverageCache cache;
  private final ChunkSet live;
  private final ChunkRange range;
  private final Candidates nodes;
  private final Set<NodeId> asked = new HashSet<>();
  private final Set<NodeId> awaited = new HashSet<>();
  private final Set<NodeId> overdue = new HashSet<>();
  private final Map<NodeId, Coverage> coverages = new HashMap<>();
  private final Map<NodeId, R> results = new HashMap<>();
  private Optional<Replies<R>> outcome = Optional.empty();
  private boolean isHedged;

  /** Creates a round for those of a domain's {@code live} sealed chunks that are in a range. */
  public LookupRound(CoverageCache cache, ChunkSet live, ChunkRange range, Candidates nodes) {
    this.cache = cache;
    this.live = live;
    this.range = range;
    this.nodes = nodes;
  }

  /** Records a reply. Late and repeated replies only update the cache. */
  public void onReply(NodeId node, Coverage coverage, R result) {
    cache.learn(node, coverage);
    if (outcome.isEmpty() && (awaited.remove(node) || overdue.remove(node))) {
      coverages.put(node, coverage);
      results.put(node, result);
    }
  }

  /** Records that a node refused the lookup, or that its reply is no longer expected. */
  public void onFailure(NodeId node) {
    awaited.remove(node);
    overdue.remove(node);
  }

  /** Records that a node should have replied by now. Returns false if it has. */
  public boolean onOverdue(NodeId node) {
    return awaited.remove(node) && overdue.add(node);
  }

  /** Hedges the round: it asks all responsive nodes, and ends once any replies cover its range. */
  public void onLate() {
    isHedged = true;
  }

  /** Returns the nodes to ask now. If there are none, the round may have an {@link #outcome}. */
  public List<NodeId> advance() {
    if (outcome.isPresent() || (!awaited.isEmpty() && !isHedged)) {
      return List.of();
    } else if (!awaited.isEmpty() && cache.assign(live, coverages).uncovered().intersects(range)) {
      return ask(otherResponsiveNodes());
    }
    List<NodeId> next =
        asked.isEmpty() && live.intersects(range) ? cache.plan(live, range, nodes) : List.of();
    if (next.isEmpty()) {
      ChunkAssignment assignment = cache.assign(live, coverages);
      ChunkSet uncovered = assignment.uncovered();
      next = uncovered.intersects(range) ? furtherNodes(uncovered) : List.of();
      if (next.isEmpty() && overdue.stream().noneMatch(node -> mayCoverMany(node, uncovered))) {
        outcome = Optional.of(new Replies<>(results, assignment));
      }
    }
    return ask(next);
  }

  private List<NodeId> ask(List<NodeId> next) {
    asked.addAll(next);
    awaited.addAll(next);
    return next;
  }

  private List<NodeId> otherResponsiveNodes() {
    return nodes.responsive().stream().filter(not(asked::contains)).toList();
  }

  private List<NodeId> furtherNodes(ChunkSet uncovered) {
    List<NodeId> others = otherResponsiveNodes();
    return others.isEmpty()
        ? nodes.slow().stream()
            .filter(node -> !asked.contains(node) && mayCoverMany(node, uncovered))
            .toList()
        : others;
  }

  private boolean mayCoverMany(NodeId node, ChunkSet uncovered) {
    Coverage last = cache.of(node);
    return uncovered
        .within(range)
        .filter(chunk -> last.equals(Coverage.UNKNOWN) || last.contains(chunk))
        .skip(FEW_CHUNKS)
        .findAny()
        .isPresent();
  }

  /** Returns the replies, once there is no node left that is worth asking or waiting for. */
  public Optional<Replies<R>> outcome() {
    return outcome;
  }
}
