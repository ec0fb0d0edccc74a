package dev.ringo.testkit.simulation;

import java.util.Arrays;

/** Thrown when a simulation violates an invariant. */
final class Violation extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private Violation(String message) {
    super(message);
  }

  /**
   * Checks an invariant.
   *
   * @param details values that explain a violation
   */
  static void unless(boolean holds, String invariant, Object... details) {
    if (!holds) {
      throw new Violation(
          details.length == 0 ? invariant : invariant + ": " + Arrays.asList(details));
    }
  }
}
