package dev.ringo.retention;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.RetentionPolicy.Register;
import dev.ringo.ring.NodeId;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * The rules of a policy that override the replica count with which a domain or table was created.
 *
 * <p>A change replaces only the counts that it has seen, and the highest of concurrent counts
 * applies. A compliance lock writes the count that it has seen again, so it overrides every
 * decrease that has not seen the lock. Counts include all replicas, and may be {@link
 * ChunkInfo#ALL}.
 */
public record ReplicaCount(RetentionPolicy policy) {

  private static final String RULE = "replicas";

  /** The count at creation. Only a change sets it. */
  private static final String INITIAL = "replicas initial";

  private static final String HIGHEST = "replicas highest";

  /** Stored as the distance from {@link ChunkInfo#ALL}, so that it only grows. */
  private static final String LOWEST = "replicas lowest";

  /** The number of the last chunk that may have been created with an earlier count. */
  private static final String LAST_CHUNK = "replicas last chunk";

  /** What a lock writes in place of the count at creation, which it does not know. */
  private static final long AS_CREATED = 0;

  private ObservedWrites writes() {
    return ObservedWrites.of(policy, RULE);
  }

  private long value() {
    return writes()
        .liveValues()
        .map(count -> count == AS_CREATED ? policy.value(INITIAL) : count)
        .max()
        .orElse(policy.value(INITIAL));
  }

  /** Returns the count; empty if it was never changed. */
  public OptionalInt changed() {
    return policy.value(INITIAL) == 0 ? OptionalInt.empty() : OptionalInt.of((int) value());
  }

  /** Returns the number of replicas that a chunk should have. */
  public int of(ChunkInfo chunk) {
    return changed().orElse(chunk.replicationFactor());
  }

  /** Returns an upper bound on the counts that have ever applied to a chunk. */
  public int highestOf(ChunkInfo chunk) {
    return Math.max(Math.max(of(chunk), chunk.replicationFactor()), (int) policy.value(HIGHEST));
  }

  /** Returns a lower bound on the counts that have ever applied to a chunk. */
  public int lowestOf(ChunkInfo chunk) {
    return !chunk.isTable() && chunk.number() > policy.value(LAST_CHUNK)
        ? of(chunk)
        : Math.min(chunk.replicationFactor(), ChunkInfo.ALL - (int) policy.value(LOWEST));
  }

  /** Returns a number that increases with each change. */
  public long version() {
    return writes().byNode().values().stream().mapToLong(Register::version).sum();
  }

  /**
   * Returns whether the locks allow a count.
   *
   * @param now the time that the clocks of a majority of the nodes have reached; empty if unknown
   */
  public Decision check(ChunkInfo chunk, int count, Optional<Instant> now) {
    if (count >= of(chunk)) {
      return Decision.DONE;
    } else if (policy.hasObjectLock()) {
      return Decision.OBJECT_LOCK;
    } else if (now.orElse(Instant.EPOCH).isBefore(policy.complianceEnd())) {
      return now.isPresent() ? Decision.LOCKED : Decision.UNAVAILABLE;
    }
    return Decision.DONE;
  }

  /**
   * Applies a count on a node, after a {@link #check} of this same policy.
   *
   * @param newest the newest known chunk
   */
  public RetentionPolicy set(ChunkInfo newest, int count, NodeId node) {
    if (changed().isEmpty() && count == newest.replicationFactor()) {
      return policy;
    }
    return write(count, node)
        .merge(atLeast(INITIAL, newest.replicationFactor()))
        .merge(atLeast(HIGHEST, count))
        .merge(atLeast(LOWEST, ChunkInfo.ALL - count))
        .merge(atLeast(LAST_CHUNK, newest.number() + 1));
  }

  /** Protects a new domain or table from a decrease in another one of its name, on absent nodes. */
  public RetentionPolicy created(ChunkInfo first, NodeId node) {
    return write(of(first), node);
  }

  /** Protects the current count from concurrent decreases. */
  RetentionPolicy retain(NodeId node) {
    return write(value(), node);
  }

  private RetentionPolicy write(long count, NodeId node) {
    return policy.merge(writes().write(node, writes().last() + 1, count));
  }

  private static RetentionPolicy atLeast(String rule, long value) {
    return new RetentionPolicy(new TreeMap<>(Map.of(rule, new Register(value, value))));
  }
}
