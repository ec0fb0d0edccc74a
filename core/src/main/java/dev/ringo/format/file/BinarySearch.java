package dev.ringo.format.file;

import java.util.function.IntToLongFunction;

/** Binary search in ascending numbers. */
public final class BinarySearch {

  private BinarySearch() {}

  /**
   * Returns the first position in a range whose number is not below {@code target}, or {@code to}.
   */
  public static int lowerBound(long target, int from, int to, IntToLongFunction numbers) {
    int low = from;
    int high = to;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (numbers.applyAsLong(middle) < target) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }
}
