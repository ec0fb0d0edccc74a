package dev.ringo.testkit.simulation;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** The numbers of events in one or more simulations. Not thread-safe. */
public final class Counters {

  private final Map<Counter, Long> counts = new EnumMap<>(Counter.class);

  void count(Counter counter) {
    counts.merge(counter, 1L, Long::sum);
  }

  void addAll(Counters others) {
    others.counts.forEach((counter, count) -> counts.merge(counter, count, Long::sum));
  }

  public long of(Counter counter) {
    return counts.getOrDefault(counter, 0L);
  }

  @Override
  public String toString() {
    return counts.entrySet().stream()
        .map(
            count ->
                String.format(
                    "%,d %s",
                    count.getValue(),
                    count.getKey().name().toLowerCase(Locale.ROOT).replace('_', ' ')))
        .collect(Collectors.joining(", "));
  }
}
