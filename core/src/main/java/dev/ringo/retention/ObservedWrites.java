package dev.ringo.retention;

import dev.ringo.retention.RetentionPolicy.Register;
import dev.ringo.ring.NodeId;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * The last write of each node to one rule, which stays live until a node that has seen it revokes
 * it: an observed-remove set (Shapiro et al. 2011) with one element per node. It is stored in plain
 * registers. Write n has the version 2n, and 2n + 1 once it is revoked.
 */
record ObservedWrites(String prefix, SortedMap<String, Register> byNode) {

  static ObservedWrites of(RetentionPolicy policy, String rule) {
    // The length keeps apart the rules of held keys that are prefixes of each other.
    String prefix = "set " + rule.length() + " " + rule + " ";
    return new ObservedWrites(prefix, policy.startingWith(prefix));
  }

  /** Returns the highest number of any write; 0 if there is none. */
  long last() {
    return byNode.values().stream().mapToLong(write -> write.version() / 2).max().orElse(0);
  }

  LongStream liveValues() {
    return byNode.values().stream()
        .filter(write -> write.version() % 2 == 0)
        .mapToLong(Register::value);
  }

  boolean isLive() {
    return liveValues().findAny().isPresent();
  }

  /** Returns the registers that revoke all these writes. */
  RetentionPolicy revocation() {
    SortedMap<String, Register> revoked = new TreeMap<>(byNode);
    revoked.replaceAll((node, write) -> new Register(write.version() | 1, write.value()));
    return new RetentionPolicy(revoked);
  }

  /** Returns the registers that replace all these writes by one with a higher number. */
  RetentionPolicy write(NodeId node, long number, long value) {
    SortedMap<String, Register> changed = new TreeMap<>(revocation().registers());
    changed.put(prefix + node, new Register(2 * number, value));
    return new RetentionPolicy(changed);
  }

  RetentionPolicy raiseFlag(NodeId node) {
    return write(node, last() + 1, 1);
  }
}
