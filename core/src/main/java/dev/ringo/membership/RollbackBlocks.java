package dev.ringo.membership;

import dev.ringo.ring.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The nodes' reasons why the previous release must not run, as one node knows them. A reason is a
 * lease, which runs out only while its node is reachable and does not renew it: an absent node may
 * return in the same state.
 *
 * <p>Pure; not thread-safe.
 */
public final class RollbackBlocks {

  /** A node's reason, as one line for an operator. */
  public record Block(NodeId node, String reason) {}

  private record Lease(Block block, long renewed) {}

  private final long duration;
  private final Map<NodeId, Lease> leases = new TreeMap<>();

  /** Creates an empty set, with the duration of a lease in the caller's unit of time. */
  public RollbackBlocks(long duration) {
    this.duration = duration;
  }

  public void renew(Block block, long now) {
    leases.put(block.node(), new Lease(block, now));
  }

  /**
   * Removes the blocks that have run out. Must be called several times per lease.
   *
   * @param isAwaited whether a node is unreachable and may return
   * @return the blocks of such nodes, which this node has to announce in their place
   */
  public List<Block> expire(Predicate<NodeId> isAwaited, long now) {
    List<Block> ofAbsent = all().stream().filter(block -> isAwaited.test(block.node())).toList();
    ofAbsent.forEach(block -> renew(block, now));
    leases.values().removeIf(lease -> now - lease.renewed() > duration);
    return ofAbsent;
  }

  public Optional<Block> of(NodeId node) {
    return Optional.ofNullable(leases.get(node)).map(Lease::block);
  }

  public List<Block> all() {
    return leases.values().stream().map(Lease::block).toList();
  }
}
