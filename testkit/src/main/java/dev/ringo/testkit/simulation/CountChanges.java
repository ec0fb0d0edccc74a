package dev.ringo.testkit.simulation;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.Decision;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.ReplicaCount;
import dev.ringo.retention.RetentionPolicy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Raises, lowers and locks the replica count during the other faults. Each node has its own copy of
 * the policy. A write reaches a bare majority some time after its read, and gossip is slow, so
 * changes race with locks, and owners often have a stale count.
 */
final class CountChanges {

  private static final List<PolicyChange> LOCK =
      List.of(PolicyChange.complianceLock(Instant.ofEpochSecond(1)));

  private final World world;
  private final ChunkInfo info;
  private final Map<Node, RetentionPolicy> copies = new HashMap<>();

  /** The writes that have reached a majority. */
  private RetentionPolicy decided = RetentionPolicy.NONE;

  /** The highest count that an acknowledged lock has seen. */
  private int lockedCount;

  CountChanges(World world) {
    this.world = world;
    this.info = world.chunks.get(0).info;
  }

  /** Returns the count that a majority has stored. */
  int count() {
    return new ReplicaCount(decided).of(info);
  }

  ReplicaCount viewOf(Node node) {
    return new ReplicaCount(
        world.isHealed() ? decided : copies.getOrDefault(node, RetentionPolicy.NONE));
  }

  /** Reads from a majority, and returns whether a count still applies. */
  boolean confirm(Node node, int count) {
    return !world.rules.countIsConfirmed()
        || ((world.isHealed() || read(node)) && viewOf(node).of(info) == count);
  }

  void scheduleNext() {
    after(
        200,
        () -> {
          learn(world.pick(world.nodes), decided);
          Node node = world.pick(world.nodes);
          if (read(node)) {
            after(300, world.chance(8) ? () -> lock(node) : () -> change(node));
          }
          scheduleNext();
        });
  }

  private void after(int maxMillis, Runnable step) {
    world.timeline.schedule(
        world.random.nextInt(1, maxMillis),
        () -> "an operator acts",
        () -> {
          if (!world.isHealed()) {
            step.run();
          }
        });
  }

  private void change(Node node) {
    int count = world.random.nextInt(1, Math.min(5, world.nodes.size()) + 1);
    ReplicaCount seen = viewOf(node);
    if (seen.check(info, count, Optional.of(Instant.EPOCH)) == Decision.DONE
        && write(node, seen.set(info, count, node.id()))) {
      world.counters.count(Counter.CHANGES_OF_COUNTS);
      world.trace.log(() -> node + " sets the replica count to " + count);
      checkLock();
    }
  }

  private void lock(Node node) {
    ReplicaCount seen = viewOf(node);
    if (write(node, world.rules.changePolicy(seen.policy(), LOCK, node.id()))) {
      world.trace.log(() -> node + " locks the domain");
      lockedCount = Math.max(lockedCount, seen.of(info));
      checkLock();
    }
  }

  private void checkLock() {
    Violation.unless(
        count() >= lockedCount, "a locked count is never lowered", count(), lockedCount);
  }

  private boolean read(Node node) {
    List<Node> quorum = quorumOf(node);
    quorum.forEach(other -> learn(node, viewOf(other).policy()));
    return !quorum.isEmpty();
  }

  private boolean write(Node node, RetentionPolicy policy) {
    List<Node> quorum = quorumOf(node);
    if (quorum.isEmpty()) {
      return false;
    }
    quorum.forEach(other -> learn(other, policy));
    decided = decided.merge(policy);
    return true;
  }

  private void learn(Node node, RetentionPolicy policy) {
    copies.merge(node, policy, RetentionPolicy::merge);
  }

  /** Returns a majority that includes a node; empty if the node reaches none. */
  private List<Node> quorumOf(Node node) {
    List<Node> others =
        world.nodes.stream()
            .filter(other -> !other.equals(node) && world.areInContact(node, other))
            .toList();
    int needed = world.nodes.size() / 2;
    if (others.size() < needed) {
      return List.of();
    }
    List<Node> quorum = new ArrayList<>(world.pick(others, needed));
    quorum.add(node);
    return quorum;
  }
}
