package dev.ringo.job;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A job on one node, since the node's start.
 *
 * @param backlog the work that is left, usually in items
 * @param failed the number of items whose last attempt failed or was blocked
 * @param lastSuccess when a step last ended without a failure
 * @param lastError the latest failure, even if its item has succeeded since
 * @param problems the oldest few items that are failing or stalled. The first has the job's state
 */
public record JobStatus(
    String name,
    State state,
    long backlog,
    long failed,
    Optional<Instant> lastSuccess,
    Optional<Problem> lastError,
    List<Problem> problems) {

  /** The states, from good to bad. Their ordinals are the values of {@code ringo_job_state}. */
  public enum State {
    IDLE,
    WORKING,
    /** Items have failed or are blocked, but not for long. */
    RETRYING,
    /** An item has been blocked, or a step has made no progress, for a long time. */
    STALLED,
    /** An item keeps failing. */
    FAILING;

    /** The one rule by which jobs affect health. */
    public boolean isHealthy() {
      return compareTo(STALLED) < 0;
    }

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Why an item has not succeeded, and since when.
   *
   * @param remedy a shell command for the node's machine that removes the cause, if one is known
   */
  public record Problem(String item, String cause, Instant since, Optional<String> remedy) {
    @Override
    public String toString() {
      return item + ": " + cause;
    }
  }
}
