package dev.ringo.objects.search;

import java.util.Arrays;
import java.util.Iterator;
import java.util.function.Function;

/**
 * Counts the records of ascending keys in an index. A key needs a seek only if the index has many
 * others between it and the previous one, so neighbouring keys share one. Not thread-safe.
 */
public final class AscendingKeys {

  /** Passing this many records costs less than a seek. */
  private static final int MAX_STEPS = 32;

  private final Function<byte[], Iterator<IndexedEntry>> seek;

  /** Null before the first key. */
  private Iterator<IndexedEntry> cursor;

  /** The key of the first record that was not counted; null at the end. */
  private byte[] next;

  /** How far to step before a seek. Shrinks while the keys are too far apart. */
  private int steps = MAX_STEPS;

  /** Takes a function that returns the records of a key and of all later ones. */
  public AscendingKeys(Function<byte[], Iterator<IndexedEntry>> seek) {
    this.seek = seek;
  }

  /** Counts up to a limit. Keys must be distinct, and come in unsigned byte order. */
  public int count(byte[] key, int limit) {
    for (int i = 0; i < steps && isBefore(key); i++) {
      step();
    }
    steps = isBefore(key) ? Math.max(1, steps / 2) : MAX_STEPS;
    if (cursor == null || isBefore(key)) {
      cursor = seek.apply(key);
      step();
    }
    int count = 0;
    for (; count < limit && Arrays.equals(next, key); step()) {
      count++;
    }
    return count;
  }

  private boolean isBefore(byte[] key) {
    return next != null && Arrays.compareUnsigned(next, key) < 0;
  }

  private void step() {
    next = cursor.hasNext() ? cursor.next().key() : null;
  }
}
