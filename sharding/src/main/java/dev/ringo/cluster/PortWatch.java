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

/** The watch on the ports of some members, each by a thread that waits for a disconnect. */
final class PortWatch implements AutoCloseable {

  /** The receiver of news, called on the watching threads. */
  interface Listener {

    /** Reports a connection to the port: the first one, or another one after its end. */
    void reached(UniqueAddress member);

    void died(UniqueAddress member);
  }

  private final DeathSettings settings;
  private final Listener listener;
  private final Map<UniqueAddress, Watcher> watchers = new HashMap<>();

  /** Creates a watch without members. */
  PortWatch(DeathSettings settings, Listener listener) {
    this.settings = settings;
    this.listener = listener;
  }

  /** Replaces the watched members. */
  synchronized void watch(Set<UniqueAddress> members) {
    watchers.entrySet().stream()
        .filter(watcher -> !members.contains(watcher.getKey()))
        .forEach(watcher -> watcher.getValue().end());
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
    private volatile boolean isOver;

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
          Duration pause = attempt();
          if (isOver) {
            return;
          }
          Thread.sleep(port.isDead() ? 0 : pause.toMillis());
        }
        listener.died(member);
      } catch (InterruptedException e) {
        // The member is not watched any more.
      }
    }

    /** Connects, waits for the end of the connection, and returns the pause after that. */
    private Duration attempt() {
      Address address = member.address();
      try (Socket connection = new Socket()) {
        socket = connection;
        if (isOver) {
          return Duration.ZERO;
        }
        connection.connect(
            new InetSocketAddress(address.getHost().orElse(""), address.getPort().orElse(0)),
            (int) settings.connectTimeout().toMillis());
        if (connection.getLocalSocketAddress().equals(connection.getRemoteSocketAddress())) {
          // Without a listener, a connect over loopback can reach itself.
          return port.refused();
        }
        long begun = System.nanoTime();
        port.reached();
        listener.reached(member);
        return endsWithin(port.waitLimit(), connection)
            ? port.ended(Duration.ofNanos(System.nanoTime() - begun))
            : port.lasted();
      } catch (ConnectException e) {
        return port.refused();
      } catch (IOException e) {
        return port.provedNothing();
      }
    }

    private static boolean endsWithin(Duration limit, Socket connection) {
      try {
        connection.setSoTimeout((int) limit.toMillis());
        connection.getInputStream().transferTo(OutputStream.nullOutputStream());
        return true;
      } catch (IOException e) {
        // Any other failure ends the connection, too.
        return !(e instanceof SocketTimeoutException);
      }
    }

    private void end() {
      isOver = true;
      interrupt();
      try {
        socket.close();
      } catch (IOException e) {
        // The socket is not needed any more.
      }
    }
  }
}
