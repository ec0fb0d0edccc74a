package dev.ringo.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akka.cluster.UniqueAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class PortMonitorTest {

  private static final FailureDetectionSettings SETTINGS =
      new FailureDetectionSettings(true, 3, Duration.ofMillis(5), Duration.ofMillis(500), 9);

  private final List<UniqueAddress> dead = new CopyOnWriteArrayList<>();
  @AutoClose private final PortMonitor watch = new PortMonitor(SETTINGS, new RecordedExits(dead));

  private void awaitExits(UniqueAddress... expected) {
    Awaitility.await()
        .pollInterval(5, TimeUnit.MILLISECONDS)
        .atMost(30, TimeUnit.SECONDS)
        .untilAsserted(() -> assertThat(dead).containsExactly(expected));
  }

  @Test
  void aDisconnectFollowedByRefusalsProvesAnExit() throws Exception {
    WatchedServer server = WatchedServer.open();
    UniqueAddress process = server.process(1);
    watch.watch(Set.of(process));
    server.accept();
    assertThat(dead).isEmpty();
    server.close();
    awaitExits(process);
  }

  @Test
  void aDisconnectProvesNothingWhileThePortAcceptsConnections() throws Exception {
    try (WatchedServer server = WatchedServer.open()) {
      watch.watch(Set.of(server.process(1)));
      for (int i = 0; i < 4; i++) {
        server.accept().close();
      }
      server.accept();
      assertThat(dead).isEmpty();
    }
  }

  /** Linux can forget a connection that arrives while the port closes, and not tell its sender. */
  @Test
  void aConnectionThatOutlivesThePortDoesNotHideTheExit() throws Exception {
    try (WatchedServer server = WatchedServer.open()) {
      watch.watch(Set.of(server.process(1)));
      server.accept().close();
      server.accept();
      server.closePortOnly();
      awaitExits(server.process(1));
    }
  }

  @Test
  void aPortThatWasNeverReachedProvesNothing() throws Exception {
    WatchedServer gone = WatchedServer.open();
    UniqueAddress unreached = gone.process(1);
    int port = gone.port();
    gone.close();
    WatchedServer other = WatchedServer.open();
    watch.watch(Set.of(unreached, other.process(2)));
    other.accept();
    other.close();
    awaitExits(other.process(2));
    // The monitor keeps retrying. Once it has reached the process, it detects its exit.
    WatchedServer reached = WatchedServer.at(port);
    reached.accept();
    reached.close();
    awaitExits(other.process(2), unreached);
  }

  @Test
  void aProcessRestartedAtThePortIsNotTheDeadOne() throws Exception {
    WatchedServer server = WatchedServer.open();
    int port = server.port();
    UniqueAddress first = server.process(1);
    watch.watch(Set.of(first));
    server.accept();
    server.close();
    awaitExits(first);
    try (WatchedServer again = WatchedServer.at(port)) {
      watch.watch(Set.of(again.process(2)));
      again.accept();
      assertThat(dead).containsExactly(first);
    }
    awaitExits(first, UniqueAddress.apply(first.address(), 2L));
  }

  @Test
  void aMemberThatLeftIsWatchedNoLonger() throws Exception {
    WatchedServer server = WatchedServer.open();
    watch.watch(Set.of(server.process(1)));
    Socket connection = server.accept();
    watch.watch(Set.of());
    assertThat(connection.getInputStream().read()).isEqualTo(-1);
    server.close();
    WatchedServer other = WatchedServer.open();
    watch.watch(Set.of(other.process(2)));
    other.accept();
    other.close();
    awaitExits(other.process(2));
  }

  @Test
  void receivedBytesAreIgnored() throws Exception {
    WatchedServer server = WatchedServer.open();
    watch.watch(Set.of(server.process(1)));
    Socket connection = server.accept();
    connection.getOutputStream().write(new byte[10_000]);
    assertThat(dead).isEmpty();
    server.close();
    awaitExits(server.process(1));
  }
}
