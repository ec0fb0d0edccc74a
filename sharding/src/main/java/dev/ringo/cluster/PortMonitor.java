package dev.ringo.cluster;

import akka.actor.Address;
import akka.cluster.UniqueAddress;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Monitors members' ports, with one thread per member that waits for a disconnect. */
final class PortMonitor implements AutoCloseable {

  /** Receives events, on the monitoring threads. */
  interface Listener {

    /** Called on the first connection to the port and on each reconnection. */
    void onConnected(UniqueAddress member);

    void onExit(UniqueAddress member);
  }

  private final FailureDetectionSettings settings;
  private final Listener listener;
  private final Map<UniqueAddress, Watcher> watchers = new HashMap<>();

  /** Creates a monitor with no members. */
  PortMonitor(FailureDetectionSettings settings, Listener listener) {
    this.settings = settings;
    this.listener = listener;
  }

  /** Replaces the watched members. */
  synchronized void watch(Set<UniqueAddress> members) {
    watchers.entrySet().stream()
        .filter(watcher -> !members.contains(watcher.getKey()))
        .forEach(watcher -> watcher.getValue().shutdown());
    watchers.keySet().retainAll(members);
    for (UniqueAddress member : members) {
      watchers.computeIfAbsent(member, Watcher::new);
    }
  }

  @Override
  public void close() {
    watch(Set.of());
  }

  private final class Watcher extends Thread {

    private final UniqueAddress member;
    private final WatchedPort port = new WatchedPort(settings);
    private volatile Socket socket = new Socket();
    private volatile boolean isStopped;

    Watcher(UniqueAddress member) {
      super("ringo-port-watch");
      this.member = member;
      setDaemon(true);
      start();
    }

    @Override
    public void run() {
      try {
        while (!port.isDead()) {
          Duration backoff = attempt();
          if (isStopped) {
            return;
          }
          Thread.sleep(port.isDead() ? 0 : backoff.toMillis());
        }
        listener.onExit(member);
      } catch (InterruptedException e) {
        // The member is not watched any more.
      }
    }

    /**
     * Connects, waits for the connection to close, and returns the backoff before the next attempt.
     */
    private Duration attempt() {
      Address address = member.address();
      try (Socket connection = new Socket()) {
        socket = connection;
        if (isStopped) {
          return Duration.ZERO;
        }
        connection.connect(
            new InetSocketAddress(address.getHost().orElse(""), address.getPort().orElse(0)),
            (int) settings.connectTimeout().toMillis());
        if (connection.getLocalSocketAddress().equals(connection.getRemoteSocketAddress())) {
          // Without a listener, a connect over loopback can reach itself.
          return port.onRefused();
        }
        long startNanos = System.nanoTime();
        port.onConnected();
        listener.onConnected(member);
        return closesWithin(port.waitLimit(), connection)
            ? port.onClosed(Duration.ofNanos(System.nanoTime() - startNanos))
            : port.onStillOpen();
      } catch (ConnectException e) {
        return port.onRefused();
      } catch (IOException e) {
        return port.onInconclusive();
      }
    }

    private static boolean closesWithin(Duration limit, Socket connection) {
      try {
        connection.setSoTimeout((int) limit.toMillis());
        connection.getInputStream().transferTo(OutputStream.nullOutputStream());
        return true;
      } catch (IOException e) {
        // Any other failure ends the connection, too.
        return !(e instanceof SocketTimeoutException);
      }
    }

    private void shutdown() {
      isStopped = true;
      interrupt();
      try {
        socket.close();
      } catch (IOException e) {
        // The socket is not needed any more.
      }
    }
  }
}
