package dev.ringo.testkit.history;

import java.time.Duration;

/**
 * The limits at which a search is abandoned.
 *
 * @param states maximum number of cached states, at about 200 bytes each
 */
public record Bound(Duration time, int states) {

  public static final Bound DEFAULT = new Bound(Duration.ofSeconds(30), 2_000_000);
}
