package dev.ringo.testkit.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Scanner;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * The latencies and errors of a load. Only requests that complete between the end of the warm-up
 * and the end of the measurement are recorded. Thread-safe.
 */
final class Measurement {

  private static final int DIGITS = 3;
  private static final double MICROS = 1e3;

  private final Histogram nanos = new ConcurrentHistogram(Duration.ofMinutes(10).toNanos(), DIGITS);
  private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();
  private final LongAdder completed = new LongAdder();
  private final long from;
  private volatile long until;
  private final double switchesBefore = contextSwitches();
  private volatile double switches;
  private final Duration cpuBefore = serverCpuTime();
  private volatile Duration cpu = Duration.ZERO;

  Measurement(Duration warmUp, Duration measured) {
    this.from = System.nanoTime() + warmUp.toNanos();
    this.until = from + measured.toNanos();
  }

  /** Returns a measurement without a warm-up that lasts until {@link #end}. */
  static Measurement untimed() {
    return new Measurement(Duration.ZERO, Duration.ofDays(1));
  }

  /** Ends the measurement, early if necessary. */
  void end() {
    until = isOver() ? until : System.nanoTime();
    switches = contextSwitches() - switchesBefore;
    cpu = serverCpuTime().minus(cpuBefore);
  }

  /**
   * Returns the CPU time of all child processes per request, in milliseconds. Includes the warm-up.
   */
  double cpuMillis() {
    return cpu.toNanos() / 1e6 / completed();
  }

  static Duration serverCpuTime() {
    return ProcessHandle.current()
        .descendants()
        .flatMap(server -> server.info().totalCpuDuration().stream())
        .reduce(Duration.ZERO, Duration::plus);
  }

  /**
   * Returns the machine's context switches per request, those of the warm-up included; NaN except
   * on Linux.
   */
  double switches() {
    return switches / completed();
  }

  private static double contextSwitches() {
    try (Scanner counts = new Scanner(Path.of("/proc/stat"), StandardCharsets.US_ASCII)) {
      return counts.findWithinHorizon("ctxt", 0) == null ? Double.NaN : (double) counts.nextLong();
    } catch (IOException e) {
      return Double.NaN;
    }
  }

  boolean isOver() {
    return System.nanoTime() - until >= 0;
  }

  private boolean counts(long now) {
    return now - from >= 0 && now - until < 0;
  }

  /** Counts a request. Returns whether it succeeded. */
  boolean add(long startNanos, Throwable error) {
    completed.increment();
    long now = System.nanoTime();
    if (counts(now) && error == null) {
      nanos.recordValue(Math.min(now - startNanos, nanos.getHighestTrackableValue()));
    } else if (counts(now)) {
      Throwable cause = error instanceof CompletionException ? error.getCause() : error;
      errors
          .computeIfAbsent(String.valueOf(cause.getMessage()), kind -> new LongAdder())
          .increment();
    }
    return error == null;
  }

  /** Runs and counts a blocking request, which fails with an {@link IllegalStateException}. */
  boolean run(Runnable request) {
    long startNanos = System.nanoTime();
    try {
      request.run();
      return add(startNanos, null);
    } catch (IllegalStateException e) {
      return add(startNanos, e);
    }
  }

  /** Returns the number of all requests, even if they failed or were not recorded. */
  long completed() {
    return completed.sum();
  }

  long failures() {
    return errors.values().stream().mapToLong(LongAdder::sum).sum();
  }

  /** Returns the number of successful requests per second. */
  double rate() {
    return nanos.getTotalCount() / ((until - from) / 1e9);
  }

  /** Returns the fraction of the requests that failed, from 0 to 1. */
  double failureRatio() {
    return failures() / (double) Math.max(1, failures() + nanos.getTotalCount());
  }

  /** Returns a percentile of the latency in microseconds. */
  double micros(double percentile) {
    return nanos.getValueAtPercentile(percentile) / MICROS;
  }

  String report(int valueSize) {
    double rate = rate();
    StringBuilder text = new StringBuilder();
    text.append(
        String.format("throughput  %,.0f/s, %.1f MB/s of values%n", rate, rate * valueSize / 1e6));
    text.append(
        String.format(
            "latency     p50 %s  p99 %s  p99.9 %s  max %s%n",
            at(50), at(99), at(99.9), millis(nanos.getMaxValue())));
    text.append(String.format("errors      %s%n", failures() == 0 ? "none" : failures()));
    new TreeMap<>(errors)
        .forEach((kind, count) -> text.append(String.format("%,12d  %s%n", count.sum(), kind)));
    return text.toString();
  }

  /** Returns a percentile of the latency as text, in milliseconds. */
  String at(double percentile) {
    return millis(nanos.getValueAtPercentile(percentile));
  }

  private static String millis(long nanos) {
    double millis = nanos / MICROS / 1e3;
    return String.format(millis < 0.1 ? "%.4f ms" : "%.2f ms", millis);
  }
}
