package dev.ringo.membership;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * A membership change that stores vote on.
 *
 * @param voters the voters after the change
 * @param removed processes to remove from the cluster, by their Akka uid; also those of members
 *     without replicas
 */
public record Change(
    @JsonProperty("voters") NavigableSet<StoreId> voters,
    @JsonProperty("removed") Set<Long> removed) {

  public Change {
    voters = Collections.unmodifiableNavigableSet(new TreeSet<>(voters));
    removed = Set.copyOf(removed);
  }
}
