package dev.ringo.testkit.simulation;

import java.util.PriorityQueue;
import java.util.function.Supplier;

/**
 * Virtual time with its scheduled events. Events of the same time run in the order in which they
 * were scheduled.
 */
final class Timeline {

  private record ScheduledEvent(long at, long order, Supplier<String> description, Runnable action)
      implements Comparable<ScheduledEvent> {

    @Override
    public int compareTo(ScheduledEvent other) {
      int byTime = Long.compare(at, other.at);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  private final PriorityQueue<ScheduledEvent> due = new PriorityQueue<>();
  private final Trace trace;
  private long now;
  private long nextSequence;

  Timeline(Trace trace) {
    this.trace = trace;
  }

  /** Returns the milliseconds since the world began. */
  long now() {
    return now;
  }

  void schedule(long millis, Supplier<String> description, Runnable action) {
    due.add(new ScheduledEvent(now + millis, nextSequence++, description, action));
  }

  /** Returns the number of scheduled events. */
  int size() {
    return due.size();
  }

  /** Runs the next event. There always is one, as owners tick for ever. */
  void step() {
    ScheduledEvent next = due.remove();
    now = next.at();
    trace.step(now, next.description());
    next.action().run();
  }
}
