package dev.ringo.testkit.history;

import dev.ringo.testkit.history.DomainHistory.Get;
import dev.ringo.testkit.history.Violation.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The violations in a history. Each is listed once, with the number of gets that show it. */
final class Findings {

  private record Subject(Kind kind, String key, String value) {}

  private final Map<Subject, String> firstOccurrences = new LinkedHashMap<>();
  private final Map<Subject, Integer> gets = new HashMap<>();

  /**
   * Adds a violation that a get shows.
   *
   * @param description the end of a sentence that begins with "the get (times)"
   */
  void add(Kind kind, Get get, String value, String description) {
    Subject subject = new Subject(kind, get.key(), value);
    firstOccurrences.computeIfAbsent(
        subject, first -> "the get (" + get.span() + ") " + description);
    gets.merge(subject, 1, Integer::sum);
  }

  List<Violation> violations() {
    List<Violation> all = new ArrayList<>();
    firstOccurrences.forEach(
        (subject, description) -> {
          int later = gets.get(subject) - 1;
          String more = later == 0 ? "" : "; the same in " + later + " later gets";
          all.add(new Violation(subject.kind(), subject.key(), description + more));
        });
    return all;
  }
}
