package dev.ringo.testkit.history;

import java.util.List;
import java.util.Map;

/**
 * The result of a check of registers. Its string is a human-readable report.
 *
 * @param undecided the keys whose search was abandoned, with the limit that it reached
 */
public record RegisterReport(
    int keys, int operations, List<Violation> violations, Map<String, String> undecided) {

  public RegisterReport {
    violations = List.copyOf(violations);
    undecided = Map.copyOf(undecided);
  }

  /** Whether every key was proven linearizable. */
  public boolean isClean() {
    return violations.isEmpty() && undecided.isEmpty();
  }

  @Override
  public String toString() {
    String found = String.format("%,d keys, %,d operations: ", keys, operations);
    return violations.isEmpty() && !undecided.isEmpty()
        ? found + "undecided for " + undecided
        : found
            + DomainReport.formatViolations(violations)
            + (undecided.isEmpty() ? "" : "\n  undecided for " + undecided);
  }
}
