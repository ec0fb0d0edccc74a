package dev.ringo.monitoring;

import dev.ringo.ring.DomainName;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The sums of the nodes' reports on the sizes of some domains. Not thread-safe. */
public final class ReportedSizes {
  private final Map<DomainName, DomainSize> sums = new HashMap<>();
  private boolean isComplete = true;

  ReportedSizes() {}

  /** Adds a node's report, which is empty if the node did not respond. */
  ReportedSizes add(Optional<HealthHost.DomainSizes> report) {
    isComplete &= report.isPresent();
    report.ifPresent(
        it -> it.domains().forEach(size -> sums.merge(size.domain(), size, DomainSize::plus)));
    return this;
  }

  /** Returns a domain's size in bytes; empty if a node did not respond, or none has a replica. */
  public Optional<Long> bytesOf(DomainName internalName) {
    return Optional.ofNullable(sums.get(internalName))
        .filter(any -> isComplete)
        .map(DomainSize::bytes);
  }

  /**
   * Returns a domain's size in bytes, given its number of chunks and the previous estimate. A
   * silent node cannot lower it. Nodes that count the same chunk, as during a failover, cannot
   * raise it.
   */
  long estimate(DomainName internalName, long chunks, long before) {
    DomainSize sum = sums.getOrDefault(internalName, new DomainSize(internalName, 0, 0, 0));
    long bytes = sum.chunks() > chunks ? Math.min(before, sum.bytes()) : sum.bytes();
    return isComplete ? bytes : Math.max(before, bytes);
  }
}
