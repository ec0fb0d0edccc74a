package dev.ringo.http.gateway.data;

import dev.ringo.objects.ObjectEvent;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The events that a listener selects, by their names and their keys. */
record EventFilter(List<String> names, String prefix, String suffix) {

  static final EventFilter ALL = new EventFilter(ObjectEvent.NAMES, "", "");

  /** Reads decoded parameters. Ignores unknown events, as mc also asks for reads. */
  static EventFilter of(Map<String, String> parameters) {
    String events = parameters.getOrDefault("events", "");
    return new EventFilter(
        ObjectEvent.NAMES.stream()
            .filter(name -> events.isEmpty() || isAmong(name, events))
            .toList(),
        parameters.getOrDefault("prefix", ""),
        parameters.getOrDefault("suffix", ""));
  }

  private static boolean isAmong(String name, String patterns) {
    return Stream.of(patterns.split("[,\n]", -1))
        .anyMatch(
            it ->
                it.endsWith("*")
                    ? name.startsWith(it.substring(0, it.length() - 1))
                    : name.equals(it));
  }

  boolean selectsKey(String key) {
    return key.startsWith(prefix) && key.endsWith(suffix);
  }
}
