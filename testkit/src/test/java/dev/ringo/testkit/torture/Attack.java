package dev.ringo.testkit.torture;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;

/**
 * Opens connection after connection, sends the same bytes on each, and never reads.
 *
 * @param held the number of connections that it keeps open. It then resets the oldest
 */
record Attack(String name, InetSocketAddress target, int held, String bytes) {

  private static final int MAX_BLOCKED_MILLIS = 200;

  /** Opens twice as many connections as it holds, counts down, and holds them until the end. */
  void run(CountDownLatch mounted, CountDownLatch end) throws IOException, InterruptedException {
    Queue<SocketChannel> open = new ArrayDeque<>();
    ByteBuffer request = ByteBuffer.wrap(bytes.getBytes(ISO_8859_1));
    try (Selector selector = Selector.open()) {
      for (int count = 1; count <= 2 * held && end.getCount() > 0; count++) {
        SocketChannel channel = SocketChannel.open();
        open.add(channel);
        send(channel, request.rewind(), selector);
        if (count % Math.max(1, held / 10) == 0) {
          awaitAccepted();
        }
        if (count > held) {
          open.remove().close();
        }
      }
      mounted.countDown();
      end.await();
    } finally {
      for (SocketChannel channel : open) {
        channel.close();
      }
    }
  }

  /** Keeps the attacks from overflowing the listen backlog, which is the kernel's to defend. */
  private void awaitAccepted() {
    try (Socket probe = new Socket(target.getAddress(), target.getPort())) {
      probe.setSoTimeout(60_000);
      probe.getOutputStream().write("GET /alive HTTP/1.0\r\n\r\n".getBytes(ISO_8859_1));
      probe.getInputStream().readAllBytes();
    } catch (IOException shed) {
      // That is an answer too.
    }
  }

  private void send(SocketChannel channel, ByteBuffer request, Selector selector)
      throws IOException {
    channel.setOption(StandardSocketOptions.SO_RCVBUF, 2048);
    channel.setOption(StandardSocketOptions.SO_LINGER, 0);
    channel.configureBlocking(false);
    SelectionKey key = channel.register(selector, SelectionKey.OP_CONNECT);
    try {
      channel.connect(target);
      while (!channel.finishConnect()) {
        selector.select(any -> {});
      }
      key.interestOps(SelectionKey.OP_WRITE);
      do {
        channel.write(request);
      } while (request.hasRemaining() && selector.select(any -> {}, MAX_BLOCKED_MILLIS) > 0);
    } catch (IOException shed) {
      // The node has reset the connection.
    } finally {
      key.cancel();
      // Until then, closing the channel would not free its descriptor.
      selector.selectNow();
    }
  }
}
