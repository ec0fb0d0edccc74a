package dev.ringo.monitoring;

import dev.ringo.monitoring.ClusterHealth.State;
import java.time.Instant;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;

/** The times since when a node has been in each bad state. Not thread-safe. */
final class BadStateTimes {

  private final Map<State, Instant> since = new EnumMap<>(State.class);

  /** Notes the present bad states of a node, and returns the time when each began. */
  Map<State, Instant> note(Set<State> states, Instant now) {
    since.keySet().retainAll(states);
    states.forEach(state -> since.putIfAbsent(state, now));
    return Map.copyOf(since);
  }
}
