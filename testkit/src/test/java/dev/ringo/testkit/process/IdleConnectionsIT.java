package dev.ringo.testkit.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.rpc.tls.Certificates;
import dev.ringo.testkit.harness.FreePorts;
import dev.ringo.testkit.harness.NodeSpec;
import dev.ringo.testkit.harness.ProcessHarness;
import dev.ringo.testkit.harness.ProcessNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Idle connections to the ports between nodes, before, during and after the TLS handshake. */
@Tag("nightly")
final class IdleConnectionsIT {

  /** The limit for each port, see {@code PendingConnections}. */
  private static final int MAX_PENDING = 128;

  /** The start of a TLS handshake record of 16 KiB. */
  private static final byte[] PARTIAL_HELLO = {22, 3, 1, 64, 0, 1};

  private final List<SocketChannel> open = new ArrayList<>();

  @AfterEach
  void close() throws IOException {
    for (SocketChannel channel : open) {
      channel.close();
    }
  }

  @Test
  void theyNeitherExhaustASmallHeapNorKeepANodeFromJoining() throws IOException {
    try (ProcessHarness cluster =
        ProcessHarness.onLoopback(Path.of("target", "idle-connections")).encrypted()) {
      int dataPort = FreePorts.choose(1)[0];
      ProcessNode node =
          cluster.start(NodeSpec.small("96m").withSettings("ringo.transport.port=" + dataPort));
      URI address = URI.create("tcp://" + node.cluster());
      SSLSocketFactory tls =
          Certificates.in(cluster.certificatesOf(node.id())).context().getSocketFactory();
      for (int port : List.of(address.getPort(), dataPort)) {
        InetSocketAddress target = new InetSocketAddress(address.getHost(), port);
        for (int i = 0; i < 800; i++) {
          connect(target);
          connect(target).getOutputStream().write(PARTIAL_HELLO);
        }
        for (int i = 0; i < MAX_PENDING + 10; i++) {
          ((SSLSocket) tls.createSocket(connect(target), address.getHost(), port, false))
              .startHandshake();
        }
      }
      awaitOpenAtMost(2 * MAX_PENDING);

      cluster.start(NodeSpec.SMALL);
      cluster.awaitHealthy();
      assertThat(cluster.nodes()).hasSize(2).allMatch(ProcessNode::isAlive);
    }
  }

  private Socket connect(InetSocketAddress target) throws IOException {
    SocketChannel channel = SocketChannel.open(target);
    open.add(channel);
    channel.socket().setSoTimeout(60_000);
    return channel.socket();
  }

  /** A failure lists the open connections by their number, which tells their port and kind. */
  private void awaitOpenAtMost(int limit) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(
            () ->
                assertThat(IntStream.range(0, open.size()).filter(i -> isOpen(open.get(i))))
                    .hasSizeLessThanOrEqualTo(limit));
  }

  private static boolean isOpen(SocketChannel channel) {
    try {
      channel.configureBlocking(false);
      return channel.read(ByteBuffer.allocate(4096)) >= 0;
    } catch (IOException reset) {
      return false;
    }
  }

  @Test
  void theyAreLimitedWithoutTlsToo() throws IOException {
    try (ProcessHarness cluster = ProcessHarness.onLoopback(Path.of("target", "idle-plain"))) {
      NodeSpec insecure = NodeSpec.SMALL.withSettings("ringo.tls.insecure=on");
      URI address = URI.create("tcp://" + cluster.start(insecure).cluster());
      for (int i = 0; i < 2 * MAX_PENDING; i++) {
        connect(new InetSocketAddress(address.getHost(), address.getPort()));
      }
      awaitOpenAtMost(MAX_PENDING);

      cluster.start(insecure);
      cluster.awaitHealthy();
    }
  }
}
