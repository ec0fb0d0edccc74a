package dev.ringo.replica;

import java.util.Optional;

/**
 * A forecast of when a disk has no more room for values.
 *
 * @param roomBytes bytes that are left for values
 * @param bytesADay growth of the used bytes per day, negative if the disk gets emptier; empty in
 *     the first hour
 */
public record DiskForecast(long roomBytes, Optional<Long> bytesADay) {

  /** Returns the days until the disk is full at the present growth; empty if it does not grow. */
  public Optional<Double> daysUntilFull() {
    return bytesADay.filter(bytes -> bytes > 0).map(bytes -> (double) roomBytes / bytes);
  }
}
