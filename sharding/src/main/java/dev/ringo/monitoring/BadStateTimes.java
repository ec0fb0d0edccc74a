package dev.ringo.monitoring;

import dev.ringo.monitoring.ClusterHealth.State;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;

/** Tracks when a node entered each unhealthy state. Not thread-safe. */
final class BadStateTimes {

  private final Map<State, Instant> since = new EnumMap<>(State.class);

  /** Records a node's current unhealthy states, and returns when each began. */
  Map<State, Instant> update(Set<State> states, Instant now) {
    since.keySet().retainAll(states);
    states.forEach(state -> since.putIfAbsent(state, now));
    return Map.copyOf(since);
  }
}
