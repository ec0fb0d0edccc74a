package dev.ringo.testkit.chaos;

import static java.util.concurrent.TimeUnit.SECONDS;

import dev.ringo.testkit.harness.InParallel;
import dev.ringo.testkit.history.AckGaps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;

/** A client workload that runs during faults, and the checker of its history. */
abstract class Workload implements AutoCloseable {

  /** A human-readable summary, and whether all guarantees held. */
  record Findings(String summary, boolean isClean) {}

  /** Longer than any operation can take. */
  private static final long STOP_SECONDS = 360;

  private static final Duration FINAL_READ_TIMEOUT = Duration.ofMinutes(2);

  private static final int FINAL_READERS = 8;

  /** The longest time without an acknowledged write that a soak run accepts. */
  private static final Duration MAX_STALL = Duration.ofMinutes(2);

  final ChaosOptions options;
  final AckGaps gaps = new AckGaps(System::nanoTime);
  private final Map<Enum<?>, Long> outcomes = new ConcurrentHashMap<>();
  private final List<Future<?>> running = new ArrayList<>();
  private volatile boolean stopped;

  Workload(ChaosOptions options) {
    this.options = options;
  }

  /** Creates the data, and starts the clients. */
  abstract void start();

  /** Whether the workload starts only when all nodes run this build. */
  boolean needsUpgrade() {
    return false;
  }

  /** Whether the history is nearly full. */
  boolean isHistoryFull() {
    return false;
  }

  /**
   * Whether the workload can tolerate losing replicas now.
   *
   * @param nodes the number of running nodes
   */
  boolean toleratesLoss(int nodes) {
    return true;
  }

  /** Reads all keys once more after the faults, and checks the history. */
  abstract Findings check();

  /**
   * Returns the summary.
   *
   * @param unit the part of the data that can become unavailable by itself, such as a domain
   * @param unavailable the units that could not be read at the end, with the key or client
   *     concerned
   * @param report of the history's checker
   */
  final Findings findings(
      String unit, Map<String, String> unavailable, Object report, boolean isHistoryClean) {
    StringBuilder text = new StringBuilder("\nload:    ").append(this);
    text.append("\nlongest time without an acknowledgement in a " + unit)
        .append(", by the last fault before:");
    gaps.longest()
        .forEach(
            (fault, gap) ->
                text.append(String.format("%n         %-9s %,d ms", fault, gap.toMillis())));
    unavailable.forEach(
        (name, asked) ->
            text.append("\nUNAVAILABLE at the end: " + unit + " " + name + ", " + asked));
    text.append("\nhistory: ").append(report);
    boolean hasStalled =
        options.soak
            && gaps.longest().values().stream().anyMatch(gap -> gap.compareTo(MAX_STALL) > 0);
    if (hasStalled) {
      text.append("\nPROBLEM: writes stalled for more than " + MAX_STALL.toSeconds() + " s");
    }
    return new Findings(text.toString(), isHistoryClean && unavailable.isEmpty() && !hasStalled);
  }

  /**
   * Starts clients, each in a thread. Together they reach the rate in the options.
   *
   * @param operationOf returns the operation of a client, by the client's number
   */
  final void run(int clients, IntFunction<Runnable> operationOf) {
    run(clients, Duration.ofSeconds(clients).dividedBy(options.rate), operationOf);
  }

  /** Starts clients that each begin at most one operation per interval. */
  final void run(int clients, Duration interval, IntFunction<Runnable> operationOf) {
    ExecutorService threads = Executors.newFixedThreadPool(clients);
    long pace = interval.toNanos();
    for (int i = 0; i < clients; i++) {
      Runnable operation = operationOf.apply(i);
      running.add(threads.submit(() -> repeat(pace, operation)));
    }
    threads.shutdown();
  }

  private void repeat(long pace, Runnable operation) {
    long due = System.nanoTime();
    while (!stopped && !isHistoryFull()) {
      operation.run();
      // The time lost in a slow operation is not made up for.
      due = Math.max(due + pace, System.nanoTime());
      while (!stopped && due - System.nanoTime() > 0) {
        LockSupport.parkNanos(Math.min(due - System.nanoTime(), SECONDS.toNanos(1)));
      }
    }
  }

  /**
   * Reads the keys from 0 concurrently with retries, until one stays unavailable, and returns it.
   *
   * @param read returns whether there was an answer
   */
  static OptionalInt firstUnanswered(int keys, IntPredicate read) {
    Set<Integer> unanswered = ConcurrentHashMap.newKeySet();
    InParallel.run(
        FINAL_READERS,
        keys,
        key -> {
          long deadline = System.nanoTime() + FINAL_READ_TIMEOUT.toNanos();
          while (unanswered.isEmpty() && !read.test(key)) {
            if (System.nanoTime() - deadline > 0) {
              unanswered.add(key);
            }
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
          }
        });
    return unanswered.stream().mapToInt(Integer::intValue).min();
  }

  final void count(Enum<?> outcome) {
    outcomes.merge(outcome, 1L, Long::sum);
  }

  final long countOf(Enum<?> outcome) {
    return outcomes.getOrDefault(outcome, 0L);
  }

  final void requestStop() {
    stopped = true;
  }

  /**
   * Waits for the operations in flight.
   *
   * @throws IllegalStateException if a client threw, which indicates a bug in the workload
   */
  final void awaitStop() {
    try {
      for (Future<?> each : running) {
        each.get(STOP_SECONDS, SECONDS);
      }
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException("a client failed", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
    gaps.end();
  }

  @Override
  public void close() {}
}
