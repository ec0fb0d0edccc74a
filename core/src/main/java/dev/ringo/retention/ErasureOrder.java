package dev.ringo.retention;

import dev.ringo.retention.RetentionPolicy.Register;
import dev.ringo.ring.NodeId;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Detects, without clocks, whether an erasure in a domain was concurrent with a protection, which
 * is a lock or a hold. Each node has a register for either kind. Its version counts the node's
 * decisions, and its value adds up how many of the other kind each of them had seen. So the values
 * count exactly the pairs of an erasure and a protection in which one preceded the other.
 */
public record ErasureOrder(RetentionPolicy policy) {

  private static final String ERASURES = "erasures by ";
  private static final String PROTECTIONS = "protections by ";

  /** Whether all pairs are ordered. False without any, as the counts may not have arrived yet. */
  public boolean isKnown() {
    long pairs = sum(ERASURES, Register::version) * sum(PROTECTIONS, Register::version);
    return pairs > 0 && pairs == sum(ERASURES, Register::value) + sum(PROTECTIONS, Register::value);
  }

  /** Returns the register that counts a new erasure. */
  RetentionPolicy erasureBy(NodeId node) {
    return count(ERASURES + node, PROTECTIONS);
  }

  /** Returns the register that counts a new lock or hold. */
  RetentionPolicy protectionBy(NodeId node) {
    return count(PROTECTIONS + node, ERASURES);
  }

  private RetentionPolicy count(String name, String otherKind) {
    Register last = policy.register(name);
    long seen = sum(otherKind, Register::version);
    Register next = new Register(last.version() + 1, last.value() + seen);
    return new RetentionPolicy(new TreeMap<>(Map.of(name, next)));
  }

  private long sum(String kind, ToLongFunction<Register> field) {
    return policy.startingWith(kind).values().stream().mapToLong(field).sum();
  }
}
