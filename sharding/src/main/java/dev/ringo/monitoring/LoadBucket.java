package dev.ringo.monitoring;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.AtomicHistogram;

/** Request counts of one time interval. Thread-safe. */
final class LoadBucket {

  /** Maximum recorded latency in microseconds. Higher values are clamped. */
  private static final long MAX_LATENCY_MICROS = TimeUnit.MINUTES.toMicros(1);

  /** The interval number since the epoch. */
  final long number;

  /** Durations in microseconds, with one significant digit. */
  final AtomicHistogram puts = new AtomicHistogram(MAX_LATENCY_MICROS, 1);

  final AtomicHistogram gets = new AtomicHistogram(MAX_LATENCY_MICROS, 1);
  final LongAdder errors = new LongAdder();
  final LongAdder bytesIn = new LongAdder();
  final LongAdder bytesOut = new LongAdder();

  LoadBucket(long number) {
    this.number = number;
  }

  static void count(AtomicHistogram durations, long nanos) {
    long micros = TimeUnit.NANOSECONDS.toMicros(nanos);
    durations.recordValue(Math.max(0, Math.min(MAX_LATENCY_MICROS, micros)));
  }
}
