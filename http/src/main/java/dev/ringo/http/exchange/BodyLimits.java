package dev.ringo.http.exchange;

import java.time.Duration;

/**
 * Limits for request bodies.
 *
 * @param drain maximum bytes of a rejected body that are still read
 * @param timeout time allowed for a small body to arrive
 * @param minRate minimum transfer rate of a large body, in bytes per second
 */
public record BodyLimits(long drain, Duration timeout, long minRate) {

  /** Returns the additional time that a large body may take to arrive or to be stored. */
  public Duration extraTime(long length) {
    return Duration.ofSeconds(length / minRate);
  }
}
