package dev.ringo.monitoring;

import dev.ringo.ring.DomainName;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A domain or table whose chunks have not all reached its changed replica count.
 *
 * @param domain the internal name
 * @param replicas the number of replicas that each chunk should have
 * @param chunksLeft the number of chunks or partitions that have more or fewer
 */
public record CountProgress(DomainName domain, int replicas, long chunksLeft) {

  private static final int MAX_LISTED = 20;

  CountProgress plus(CountProgress other) {
    return new CountProgress(domain, other.replicas, chunksLeft + other.chunksLeft);
  }

  /** Adds up the shares of each domain, and returns the first 20 domains by name. */
  static List<CountProgress> sum(Stream<CountProgress> shares) {
    return shares
        .collect(Collectors.toMap(CountProgress::domain, share -> share, CountProgress::plus))
        .values()
        .stream()
        .sorted(Comparator.comparing(total -> total.domain().latin1()))
        .limit(MAX_LISTED)
        .toList();
  }
}
