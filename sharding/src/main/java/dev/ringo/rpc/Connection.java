package dev.ringo.rpc;

import akka.actor.Address;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to another member, while it is open. Both members may have opened a channel. They
 * then send on the same channel, so that TCP needs no packets that only acknowledge.
 *
 * <p>Thread-safe. Only {@link Connector} opens and closes it.
 */
final class Connection {

  private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  /** Time within which two members may both connect, before they learn of each other's channel. */
  private static final long AT_ONCE_NANOS = Duration.ofSeconds(5).toNanos();

  /** Most bytes of small frames in one buffer. Netty does not reuse very large buffers. */
  private static final int PIECE_BYTES = 64 * 1024;

  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  /**
   * The key of a connection. Long messages have their own, so that short ones do not wait behind
   * them.
   */
  record Route(Address member, boolean isBulk) {
    static List<Route> allTo(Address member) {
      return List.of(new Route(member, false), new Route(member, true));
    }
  }

  private final Route route;

  private final boolean prefersOwn;

  /** Frames that leave together as soon as the channel's thread is free. */
  private List<Frames.Outgoing> gathered = new ArrayList<>();

  private int gatheredBytes;

  /** The channels that this member and the other member opened; null if there is none. */
  private Channel own;

  private Channel accepted;
  private long nextAttemptNanos = System.nanoTime();
  private long openedNanos;
  private boolean isOpening;
  private boolean hasFailed;
  private boolean isOver;

  Connection(Address self, Route route) {
    this.route = route;
    this.prefersOwn = self.toString().compareTo(route.member().toString()) < 0;
  }

  Route route() {
    return route;
  }

  private synchronized Channel channel() {
    return accepted == null || (prefersOwn && own != null) ? own : accepted;
  }

  /** Whether the connection is open, and its buffer has room. */
  synchronized boolean isOpen() {
    Channel open = channel();
    return open != null && gatheredBytes < open.bytesBeforeUnwritable();
  }

  /** Sends a frame; drops it if the connection is lost. */
  synchronized void send(Frames.Outgoing frame) {
    Channel open = channel();
    if (open == null || open.eventLoop().isShuttingDown()) {
      return;
    }
    if (gathered.isEmpty()) {
      open.eventLoop().execute(() -> flush(open));
    }
    gathered.add(frame);
    gatheredBytes += frame.size();
  }

  @SuppressWarnings("FutureReturnValueIgnored")
  private void flush(Channel open) {
    List<Frames.Outgoing> frames;
    int left;
    synchronized (this) {
      frames = gathered;
      left = gatheredBytes;
      gathered = new ArrayList<>();
      gatheredBytes = 0;
    }
    for (int next = 0; next < frames.size(); ) {
      ByteBuf piece =
          open.alloc().ioBuffer(Math.max(frames.get(next).size(), Math.min(left, PIECE_BYTES)));
      while (next < frames.size() && piece.isWritable(frames.get(next).size())) {
        frames.get(next++).writeTo(piece);
      }
      left -= piece.readableBytes();
      open.writeAndFlush(piece, open.voidPromise());
    }
  }

  /** Logs only the first failure, because a firewall causes the same one for ever. */
  synchronized void failed(Throwable cause) {
    isOpening = false;
    if (!hasFailed) {
      hasFailed = true;
      LOG.warn(
          "No connection to {} (ringo.transport.port), so messages for it fall back to"
            + " Akka's remoting, which is slower: {}",
          route.member(),
          cause.toString());
    }
  }

  /** Whether the connection should be opened now; true at most once a second. */
  synchronized boolean isDue() {
    long now = System.nanoTime();
    boolean isDue = channel() == null && now - nextAttemptNanos >= 0;
    if (isDue) {
      nextAttemptNanos = now + PAUSE_NANOS;
    }
    return isDue;
  }

  /**
   * Whether the caller has to open a channel, and to report to {@link #opened} or {@link #failed}.
   */
  synchronized boolean beginsToOpen() {
    boolean begins = !isOpening && channel() == null;
    isOpening |= begins;
    return begins;
  }

  /** Uses a channel that this member opened; closes it if this connection is closed. */
  synchronized void opened(Channel open) {
    isOpening = false;
    if (isOver) {
      close(open);
    } else {
      own = open;
      openedNanos = System.nanoTime();
      open.closeFuture().addListener(closed -> lost(open));
    }
  }

  /**
   * Uses a channel that the other member opened. It does so only if it has no channel, so the
   * earlier channels are dead, although a network cut may have hidden their end.
   */
  synchronized void accepted(Channel open, long nowNanos) {
    close(accepted);
    if (nowNanos - openedNanos > AT_ONCE_NANOS) {
      close(own);
    }
    accepted = open;
    open.closeFuture().addListener(closed -> lost(open));
  }

  private synchronized void lost(Channel closed) {
    own = closed.equals(own) ? null : own;
    accepted = closed.equals(accepted) ? null : accepted;
  }

  /** Closes this connection for good; its member may get a new one. */
  synchronized void close() {
    isOver = true;
    close(own);
    close(accepted);
  }

  @SuppressWarnings("FutureReturnValueIgnored")
  private static void close(Channel channel) {
    if (channel != null) {
      channel.close();
    }
  }
}
