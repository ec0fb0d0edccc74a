package dev.ringo.testkit.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Allocates free loopback ports below the ephemeral range, so that they stay free across a restart.
 * Each of the three test JVMs, numbered by {@code -Dringo.test.fork}, uses every third port.
 */
public final class FreePorts {

  /** Lowest port. Those from 10,000 on are for tests that need several consecutive ports. */
  private static final int LOWEST = 14_000;

  private static final int HIGHEST = 32_000;
  private static final int FORKS = 3;
  private static final int FORK = Integer.parseInt(System.getProperty("ringo.test.fork", "0"));

  /** First ports of nodes that people or documented commands start. */
  private static final List<Integer> DEFAULTS = List.of(15_000, 25_520);

  private static final int RESERVED_PORTS = 20;
  private static final Set<Integer> ALLOCATED = new HashSet<>();

  private FreePorts() {}

  private static boolean isFree(int port) {
    return !ALLOCATED.contains(port)
        && DEFAULTS.stream().noneMatch(first -> port >= first && port < first + RESERVED_PORTS);
  }

  public static synchronized int[] choose(int count) {
    if (ALLOCATED.size() > (HIGHEST - LOWEST) / 4) {
      ALLOCATED.clear();
    }
    List<ServerSocket> sockets = new ArrayList<>();
    try {
      while (sockets.size() < count) {
        int port =
            ThreadLocalRandom.current().nextInt(LOWEST / FORKS, HIGHEST / FORKS) * FORKS
                + FORK % FORKS;
        try {
          if (isFree(port)) {
            sockets.add(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
            ALLOCATED.add(port);
          }
        } catch (IOException taken) {
          // The loop tries another port.
        }
      }
      return sockets.stream().mapToInt(ServerSocket::getLocalPort).toArray();
    } finally {
      sockets.forEach(FreePorts::close);
    }
  }

  private static void close(ServerSocket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
