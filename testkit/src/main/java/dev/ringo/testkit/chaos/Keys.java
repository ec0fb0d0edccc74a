package dev.ringo.testkit.chaos;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The keys of a domain. Puts go to a moving window of keys, so that each key gets about 20 values,
 * spread over time, and no reply becomes too long.
 */
final class Keys {

  private static final int WINDOW = 50;
  private static final int VALUES_PER_KEY = 20;

  private final AtomicLong puts = new AtomicLong();

  String toPut() {
    return key(first(puts.getAndIncrement()) + random(WINDOW));
  }

  /** Returns a key to get: half of the time one of the current puts, or else any key. */
  String toGet() {
    long first = first(puts.get());
    return key(
        ThreadLocalRandom.current().nextBoolean() ? first + random(WINDOW) : random(first + 1));
  }

  long count() {
    return first(puts.get()) + WINDOW;
  }

  static String key(long number) {
    return "key-" + number;
  }

  private static long first(long puts) {
    return puts / VALUES_PER_KEY;
  }

  private static long random(long bound) {
    return ThreadLocalRandom.current().nextLong(bound);
  }
}
