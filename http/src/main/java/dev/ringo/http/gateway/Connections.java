package dev.ringo.http.gateway;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The open connections. Akka HTTP may truncate the last reply when it closes connections (akka-http
 * issue 4060). This class closes idle ones immediately, and the others after their reply.
 * Thread-safe.
 */
final class Connections {

  interface Drainable {
    void drain();
  }

  private final AtomicInteger count = new AtomicInteger();
  private final Set<Drainable> open = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Boolean> drained = new CompletableFuture<>();
  private volatile boolean draining;

  int count() {
    return count.get();
  }

  /** Whether all connections close after their next reply. */
  boolean areDraining() {
    return draining;
  }

  /** Adds a connection, and returns the number of open ones. */
  int add(Drainable connection) {
    open.add(connection);
    if (draining) {
      connection.drain();
    }
    return count.incrementAndGet();
  }

  void remove(Drainable connection) {
    count.decrementAndGet();
    open.remove(connection);
    completeIfDrained();
  }

  /** Closes all current and future connections. Returns whether all closed before the deadline. */
  CompletionStage<Boolean> drain(Duration deadline) {
    draining = true;
    open.forEach(Drainable::drain);
    completeIfDrained();
    return drained.copy().completeOnTimeout(false, deadline.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void completeIfDrained() {
    if (draining && open.isEmpty()) {
      drained.complete(true);
    }
  }
}
