package dev.ringo.httpclient;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Predicate;

/** Idle connections, each of which is closed unless it is reused soon. Thread-safe. */
final class ConnectionPool {

  private static final int MAX_IDLE = 256;
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(15);

  private record Idle(GatewayConnection connection, Future<?> expiry) {}

  /** Most recently used first. */
  private final Deque<Idle> idle = new ArrayDeque<>();

  /** Takes an open connection to a gateway out of the pool. */
  Optional<GatewayConnection> acquire(URI address) {
    while (true) {
      Optional<GatewayConnection> found = remove(pooled -> pooled.address().equals(address));
      if (found.isEmpty() || !found.get().isStale()) {
        return found;
      }
      found.get().close();
    }
  }

  /** Takes over a connection whose response has been read completely. */
  synchronized void release(GatewayConnection connection) {
    if (!connection.isKeepAlive() || idle.size() >= MAX_IDLE) {
      connection.close();
      return;
    }
    Runnable expire = () -> remove(connection::equals).ifPresent(GatewayConnection::close);
    idle.addFirst(new Idle(connection, ClientTimer.schedule(IDLE_TIMEOUT, expire)));
  }

  private synchronized Optional<GatewayConnection> remove(Predicate<GatewayConnection> matches) {
    for (Iterator<Idle> all = idle.iterator(); all.hasNext(); ) {
      Idle next = all.next();
      if (matches.test(next.connection())) {
        all.remove();
        next.expiry().cancel(false);
        return Optional.of(next.connection());
      }
    }
    return Optional.empty();
  }
}
