package dev.ringo.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.cluster.typed.Cluster;
import dev.ringo.client.internal.LocalCluster;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
import dev.ringo.replica.read.TableValue;
import dev.ringo.replica.read.TableValues;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioChannelOption;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import jdk.net.ExtendedSocketOptions;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Order(0)
@Execution(ExecutionMode.CONCURRENT)
@Tag("system")
class DataTransportTest {

  private static final Duration LIMIT = Duration.ofMinutes(3);

  private static TableValues values(long request, int bytes) {
    return new TableValues(request, ReadStatus.OK, List.of(new TableValue(7, new byte[bytes])));
  }

  /** Returns the reference that one member has to an actor of another. */
  private static <T> ActorRef<T> seenFrom(
      ActorSystem<?> asker, ActorSystem<?> home, ActorRef<T> actor) {
    String path = Cluster.get(home).selfMember().address() + actor.path().toStringWithoutAddress();
    return ActorRefResolver.get(asker).resolveActorRef(path + "#" + actor.path().uid());
  }

  private static void awaitConnection(ActorSystem<?> system, ActorRef<TableValues> to) {
    Awaitility.await()
        .atMost(LIMIT)
        .until(() -> DataTransport.get(system).tellDirectly(to, values(0, 0)));
  }

  @Test
  void messagesToAnotherMemberArriveInOrder() {
    try (LocalCluster cluster = LocalCluster.shared()) {
      ActorSystem<Void> here = cluster.system(3);
      TestProbe<TableValues> probe = TestProbe.create(cluster.system(0));
      ActorRef<TableValues> there = seenFrom(here, cluster.system(0), probe.ref());
      awaitConnection(here, there);
      assertThat(probe.receiveMessage(LIMIT).request()).isZero();
      for (int i = 1; i <= 1000; i++) {
        DataTransport.get(here).tell(there, values(i, i));
      }
      for (int i = 1; i <= 1000; i++) {
        TableValues received = probe.receiveMessage(LIMIT);
        assertThat(received.request()).isEqualTo(i);
        assertThat(received.values().get(0).frames()).hasSize(i);
      }
    }
  }

  /** So an application behind a firewall gets its answers as quickly as others. */
  @Test
  @Tag("nightly")
  void aMemberAnswersOnTheConnectionThatItAccepted() throws IOException {
    try (LocalCluster cluster = LocalCluster.start(1, 0, Map.of())) {
      cluster.join(Map.of("ringo.transport.enabled", "off"));
      ActorSystem<Void> here = cluster.system(0);
      ActorSystem<Void> other = cluster.system(1);
      ActorRef<TableValues> there =
          seenFrom(here, other, TestProbe.<TableValues>create(other).ref());
      Connector.Port told = portOf(here);

      // The other member has no port, so this socket is the only way.
      try (Socket socket = greeted(told, told.token() + there.path().address())) {
        awaitConnection(here, there);

        DataInputStream in = new DataInputStream(socket.getInputStream());
        assertThat(in.readNBytes(in.readInt()))
            .asString(StandardCharsets.ISO_8859_1)
            .contains(there.path().name());

        // The socket is no longer read; large messages use another connection.
        TestProbe<TableValues> probe = TestProbe.create(other);
        for (int i = 1; i <= 3; i++) {
          DataTransport.get(here).tellBulk(seenFrom(here, other, probe.ref()), values(i, 300_000));
          assertThat(probe.receiveMessage(LIMIT).request()).isEqualTo(i);
        }

        // The buffer for a member that does not read is bounded.
        assertThat(
                IntStream.range(0, 100)
                    .allMatch(i -> DataTransport.get(here).tellDirectly(there, values(i, 1 << 20))))
            .isFalse();
      }
    }
  }

  private static Connector.Port portOf(ActorSystem<Void> system) {
    TestProbe<Connector.Port> asker = TestProbe.create(system);
    DataTransport.get(system);
    ActorRefResolver.get(system)
        .<Connector.GetPort>resolveActorRef("akka://ringo/system/" + Connector.NAME)
        .tell(new Connector.GetPort(Cluster.get(system).selfMember().address(), asker.ref()));
    return asker.receiveMessage(LIMIT);
  }

  private static Socket greeted(Connector.Port port, String greeting) throws IOException {
    Socket socket = new Socket(port.member().host().get(), port.port());
    socket.setSoTimeout(Math.toIntExact(LIMIT.toMillis()));
    byte[] bytes = greeting.getBytes(StandardCharsets.UTF_8);
    socket
        .getOutputStream()
        .write(ByteBuffer.allocate(4 + bytes.length).putInt(bytes.length).put(bytes).array());
    return socket;
  }

  @Test
  @Tag("nightly")
  void messagesArriveLocallyAndWithoutAConnection() {
    try (LocalCluster cluster = LocalCluster.start(1, 1, Map.of())) {
      ActorSystem<Void> here = cluster.system(1);
      TestProbe<TableValues> probe = TestProbe.create(cluster.system(0));
      DataTransport.get(here).tell(seenFrom(here, cluster.system(0), probe.ref()), values(1, 1));
      assertThat(probe.receiveMessage(LIMIT).request()).isOne();

      TestProbe<TableValues> own = TestProbe.create(here);
      assertThat(DataTransport.get(here).tellDirectly(own.ref(), values(2, 1))).isFalse();
      DataTransport.get(here).tell(own.ref(), values(2, 1));
      assertThat(own.receiveMessage(LIMIT).request()).isEqualTo(2);
    }
  }

  @Test
  @Tag("nightly")
  void aTerminatedMemberHasNoConnection() {
    try (LocalCluster cluster = LocalCluster.start(1, 1, Map.of())) {
      ActorSystem<Void> here = cluster.system(0);
      ActorSystem<Void> other = cluster.system(1);
      TestProbe<TableValues> probe = TestProbe.create(other);
      ActorRef<TableValues> there = seenFrom(here, other, probe.ref());
      DataTransport.get(other);
      awaitConnection(here, there);
      other.terminate();
      Awaitility.await()
          .atMost(LIMIT)
          .until(() -> !DataTransport.get(here).tellDirectly(there, values(0, 0)));
    }
  }

  /**
   * Akka's heartbeats use another connection, so nothing else would notice the loss of this one.
   */
  @Test
  void anIdleConnectionIsProbedBeforeAFirewallForgetsIt() throws Exception {
    TransportSettings settings =
        new TransportSettings(true, true, "127.0.0.1", 0, 1, 1_000, Optional.empty());
    EventLoopGroup threads = EventLoops.start(1, "probed");
    Listener listener = new Listener(settings, null, threads);
    try {
      CompletableFuture<Channel> opened = new CompletableFuture<>();
      listener.connect(
          settings.host(),
          listener.port(),
          listener.token(),
          opened::complete,
          opened::completeExceptionally);
      ChannelConfig socket = LocalCluster.await(opened).config();
      assertThat(socket.getOption(ChannelOption.SO_KEEPALIVE)).isTrue();
      assertThat(socket.getOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE)))
          .isLessThan(60);
    } finally {
      listener.close();
      threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
    }
  }

  @Test
  void aPeerWithoutTheTokenIsRejected() throws IOException {
    try (LocalCluster cluster = LocalCluster.shared()) {
      Connector.Port told = portOf(cluster.system(0));

      try (Socket socket = greeted(told, "x".repeat(told.token().length()))) {
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
      }
    }
  }

  @Test
  void withEncryptionBetweenNodesOrTurnedOffThereIsNone() {
    for (Map<String, Object> settings :
        List.<Map<String, Object>>of(
            Map.of("ringo.transport.enabled", "off"),
            Map.of("akka.remote.artery.advanced.test-mode", "on"))) {
      try (LocalCluster cluster = LocalCluster.start(1, 1, settings)) {
        ActorSystem<Void> here = cluster.system(1);
        TestProbe<TableValues> probe = TestProbe.create(cluster.system(0));
        ActorRef<TableValues> there = seenFrom(here, cluster.system(0), probe.ref());
        for (int i = 1; i <= 20; i++) {
          assertThat(DataTransport.get(here).tellDirectly(there, values(i, 1))).isFalse();
          DataTransport.get(here).tell(there, values(i, 1));
          assertThat(probe.receiveMessage(LIMIT).request()).isEqualTo(i);
        }
      }
    }
  }
}
