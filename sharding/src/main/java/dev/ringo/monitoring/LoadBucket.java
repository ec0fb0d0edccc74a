package dev.ringo.monitoring;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.AtomicHistogram;

/** The counts of requests in one span of time. Thread-safe. */
final class LoadBucket {

  /** Longest duration in microseconds. Longer ones count as this one. */
  private static final long LONGEST = TimeUnit.MINUTES.toMicros(1);

  /** The number of the span, counted from 1970. */
  final long number;

  /** Durations in microseconds, with one significant digit. */
  final AtomicHistogram puts = new AtomicHistogram(LONGEST, 1);

  final AtomicHistogram gets = new AtomicHistogram(LONGEST, 1);
  final LongAdder errors = new LongAdder();
  final LongAdder bytesIn = new LongAdder();
  final LongAdder bytesOut = new LongAdder();

  LoadBucket(long number) {
    this.number = number;
  }

  static void count(AtomicHistogram durations, long nanos) {
    long micros = TimeUnit.NANOSECONDS.toMicros(nanos);
    durations.recordValue(Math.max(0, Math.min(LONGEST, micros)));
  }
}
