package dev.ringo.http.gateway;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The open connections. Akka HTTP may cut off the last reply when it ends connections (akka-http
 * issue 4060). This class ends idle ones at once, and the others after their reply. Thread-safe.
 */
final class Connections {

  interface Ending {
    void end();
  }

  private final AtomicInteger count = new AtomicInteger();
  private final Set<Ending> open = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private volatile boolean ending;

  int count() {
    return count.get();
  }

  /** Whether all connections end after their next reply. */
  boolean areEnding() {
    return ending;
  }

  /** Adds a connection, and returns the number of open ones. */
  int add(Ending connection) {
    open.add(connection);
    if (ending) {
      connection.end();
    }
    return count.incrementAndGet();
  }

  void remove(Ending connection) {
    count.decrementAndGet();
    open.remove(connection);
    endIfEmpty();
  }

  /** Ends all connections, also later ones. Returns whether all ended before the deadline. */
  CompletionStage<Boolean> end(Duration deadline) {
    ending = true;
    open.forEach(Ending::end);
    endIfEmpty();
    return ended.copy().completeOnTimeout(false, deadline.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void endIfEmpty() {
    if (ending && open.isEmpty()) {
      ended.complete(true);
    }
  }
}
