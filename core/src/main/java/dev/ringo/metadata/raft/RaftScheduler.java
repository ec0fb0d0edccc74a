package dev.ringo.metadata.raft;

import io.microraft.executor.RaftNodeExecutor;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * MicroRaft's executor and clock. Tasks run only within {@link #runDue}, on the caller's thread.
 */
final class RaftScheduler implements RaftNodeExecutor, InstantSource {

  /** MicroRaft dates a heartbeat that never came at time 0, which must be long ago. */
  private static final long START_MILLIS = Duration.ofDays(1).toMillis();

  private record Task(long dueMillis, long order, Runnable action) {}

  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::dueMillis).thenComparingLong(Task::order));
  private final LongSupplier clock;
  private long offsetMillis;
  private long scheduled;

  RaftScheduler(LongSupplier clock) {
    this.clock = clock;
    this.offsetMillis = START_MILLIS - clock.getAsLong();
  }

  @Override
  public long millis() {
    return clock.getAsLong() + offsetMillis;
  }

  @Override
  public Instant instant() {
    return Instant.ofEpochMilli(millis());
  }

  @Override
  public void execute(Runnable task) {
    submit(task);
  }

  @Override
  public void submit(Runnable task) {
    schedule(task, 0, TimeUnit.MILLISECONDS);
  }

  @Override
  public void schedule(Runnable task, long delay, TimeUnit unit) {
    tasks.add(new Task(millis() + unit.toMillis(delay), scheduled++, task));
  }

  /** Advances the clock. Only Raft's liveness depends on time, as leader leases are not used. */
  void skip(Duration time) {
    offsetMillis += time.toMillis();
  }

  void runDue() {
    while (!tasks.isEmpty() && tasks.peek().dueMillis() <= millis()) {
      tasks.remove().action().run();
    }
  }

  /** Returns the time of the next task, on the clock that was passed in. */
  long nextDueMillis() {
    return tasks.isEmpty() ? Long.MAX_VALUE : tasks.peek().dueMillis() - offsetMillis;
  }
}
