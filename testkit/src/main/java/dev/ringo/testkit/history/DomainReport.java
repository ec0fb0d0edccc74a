package dev.ringo.testkit.history;

import dev.ringo.testkit.history.DomainHistory.Outcome;
import java.util.List;
import java.util.Map;

/**
 * The result of a check of a domain's history. Its string is a human-readable report.
 *
 * @param violations empty if all guarantees held
 */
public record DomainReport(
    int keys, Map<Outcome, Integer> puts, int gets, List<Violation> violations) {

  private static final int MAX_LINES = 50;

  public DomainReport {
    puts = Map.copyOf(puts);
    violations = List.copyOf(violations);
  }

  public boolean isClean() {
    return violations.isEmpty();
  }

  public int puts(Outcome outcome) {
    return puts.getOrDefault(outcome, 0);
  }

  @Override
  public String toString() {
    return String.format(
            "%,d keys, %,d puts stored, %,d unknown, %,d not stored, %,d gets: ",
            keys, puts(Outcome.STORED), puts(Outcome.UNKNOWN), puts(Outcome.NOT_STORED), gets)
        + formatViolations(violations);
  }

  static String formatViolations(List<Violation> violations) {
    if (violations.isEmpty()) {
      return "all guarantees held";
    }
    StringBuilder text = new StringBuilder().append(violations.size()).append(" violations");
    violations.stream().limit(MAX_LINES).forEach(each -> text.append("\n  ").append(each));
    if (violations.size() > MAX_LINES) {
      text.append("\n  and ").append(violations.size() - MAX_LINES).append(" more");
    }
    return text.toString();
  }
}
