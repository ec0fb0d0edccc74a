package dev.ringo.replica.store;

import java.util.Optional;

/**
 * A forecast of when a disk will be full.
 *
 * @param availableBytes bytes that are left for values
 * @param bytesPerDay growth of the used bytes per day, negative if usage is shrinking; empty in the
 *     first hour
 */
public record DiskForecast(long availableBytes, Optional<Long> bytesPerDay) {

  /** Returns the days until the disk is full at the present growth; empty if it does not grow. */
  public Optional<Double> daysUntilFull() {
    return bytesPerDay.filter(bytes -> bytes > 0).map(bytes -> (double) availableBytes / bytes);
  }
}
