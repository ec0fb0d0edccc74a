package dev.ringo.job;

import java.time.Duration;

/** The outcome of a {@link Job#step} that has not failed. */
public sealed interface Step {
  /** The item needs no more work until it is added again. */
  Step DONE = new Done();

  /** The item has more work, which continues after the other due items. */
  Step MORE = new After(Duration.ZERO);

  /** Like {@link #unfinished}, without a delay. */
  Step UNFINISHED = new Unfinished(Duration.ZERO);

  /**
   * The attempt continues after a delay. Its outcome is still open, so an earlier failure stays.
   */
  static Step unfinished(Duration delay) {
    return new Unfinished(delay);
  }

  /** The item is next due after a delay, and is no backlog until then. */
  static Step after(Duration delay) {
    return new After(delay);
  }

  /**
   * The item has work that must wait for something else, such as an absent node. It is retried like
   * a failure, but reaches health only after {@code ringo.jobs.stalled-after}.
   */
  static Step blocked(String reason) {
    return new Blocked(reason);
  }

  record Done() implements Step {}

  record After(Duration delay) implements Step {}

  record Unfinished(Duration delay) implements Step {}

  record Blocked(String reason) implements Step {}
}
