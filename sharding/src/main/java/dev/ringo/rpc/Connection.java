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

  private static final long RECONNECT_BACKOFF_NANOS = Duration.ofSeconds(1).toNanos();

  /** Time within which two members may both connect, before they learn of each other's channel. */
  private static final long SIMULTANEOUS_OPEN_NANOS = Duration.ofSeconds(5).toNanos();

  /** Maximum bytes of small frames in one buffer. Netty does not reuse very large buffers. */
  private static final int BUFFER_BYTES = 64 * 1024;

  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  /**
   * The key of a connection. Large messages have their own, so that small ones do not wait behind
   * them.
   */
  record Route(Address member, boolean isBulk) {
    static List<Route> allTo(Address member) {
      return List.of(new Route(member, false), new Route(member, true));
    }
  }

  private final Route route;

  private final boolean prefersOwn;

  /** Frames that are flushed together as soon as the channel's thread is free. */
  private List<Frames.Outgoing> pending = new ArrayList<>();

  private int pendingBytes;

  /** The channels that this member and the other member opened; null if there is none. */
  private Channel own;

  private Channel accepted;
  private long nextAttemptNanos = System.nanoTime();
  private long openedNanos;
  private boolean isOpening;
  private boolean hasFailed;
  private boolean isClosed;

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

  /** Whether the connection is open, and its buffer is not full. */
  synchronized boolean isOpen() {
    Channel open = channel();
    return open != null && pendingBytes < open.bytesBeforeUnwritable();
  }

  /** Sends a frame; drops it if the connection is lost. */
  synchronized void send(Frames.Outgoing frame) {
    Channel open = channel();
    if (open == null || open.eventLoop().isShuttingDown()) {
      return;
    }
    if (pending.isEmpty()) {
      open.eventLoop().execute(() -> flush(open));
    }
    pending.add(frame);
    pendingBytes += frame.size();
  }

  @SuppressWarnings("FutureReturnValueIgnored")
  private void flush(Channel open) {
    List<Frames.Outgoing> frames;
    int remaining;
    synchronized (this) {
      frames = pending;
      remaining = pendingBytes;
      pending = new ArrayList<>();
      pendingBytes = 0;
    }
    for (int next = 0; next < frames.size(); ) {
      ByteBuf buffer =
          open.alloc()
              .ioBuffer(Math.max(frames.get(next).size(), Math.min(remaining, BUFFER_BYTES)));
      while (next < frames.size() && buffer.isWritable(frames.get(next).size())) {
        frames.get(next++).writeTo(buffer);
      }
      remaining -= buffer.readableBytes();
      open.writeAndFlush(buffer, open.voidPromise());
    }
  }

  /** Logs only the first failure, because a firewall causes the same one forever. */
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
      nextAttemptNanos = now + RECONNECT_BACKOFF_NANOS;
    }
    return isDue;
  }

  /**
   * Whether the caller has to open a channel, and to report to {@link #opened} or {@link #failed}.
   */
  synchronized boolean tryStartOpening() {
    boolean mayStart = !isOpening && channel() == null;
    isOpening |= mayStart;
    return mayStart;
  }

  /** Uses a channel that this member opened; closes it if this connection is closed. */
  synchronized void opened(Channel open) {
    isOpening = false;
    if (isClosed) {
      close(open);
    } else {
      own = open;
      openedNanos = System.nanoTime();
      open.closeFuture().addListener(closed -> onClosed(open));
    }
  }

  /**
   * Uses a channel that the other member opened. It does so only if it has no channel, so the
   * earlier channels are dead, although a network partition may have left them half-open.
   */
  synchronized void accepted(Channel open, long nowNanos) {
    close(accepted);
    if (nowNanos - openedNanos > SIMULTANEOUS_OPEN_NANOS) {
      close(own);
    }
    accepted = open;
    open.closeFuture().addListener(closed -> onClosed(open));
  }

  private synchronized void onClosed(Channel closed) {
    own = closed.equals(own) ? null : own;
    accepted = closed.equals(accepted) ? null : accepted;
  }

  /** Closes this connection permanently; its member may get a new one. */
  synchronized void close() {
    isClosed = true;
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
