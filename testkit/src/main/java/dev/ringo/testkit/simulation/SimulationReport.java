package dev.ringo.testkit.simulation;

import java.util.Optional;

/**
 * The result of a simulation.
 *
 * @param failure the violated invariant, or empty
 * @param millis duration in virtual time
 */
public record SimulationReport(
    long seed, Optional<String> failure, long millis, Counters counters) {

  /** Returns the command that shows the same run step by step. */
  public String command() {
    return "./ringo simulate --seeds 1 --seed " + seed + " --trace";
  }

  @Override
  public String toString() {
    return failure
        .map(
            message ->
                "seed " + seed + " broke at " + millis + " ms: " + message + "\n  " + command())
        .orElse("seed " + seed + " held for " + millis + " ms: " + counters);
  }
}
