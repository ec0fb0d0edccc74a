package dev.ringo.http.gateway;

import dev.ringo.http.exchange.ByteBudget;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the number of connections of all ports and the memory of their buffers, and chooses which
 * connections to shed (see {@code docs/design/security.md#untrusted-clients}). A connection belongs
 * to the share of the token that it last used, and is <i>pending</i> before. Addresses play no
 * part, because clients share those of proxies. Thread-safe.
 */
final class Connections {

  private static final Logger LOG = LoggerFactory.getLogger(Connections.class);
  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

  /** The share of readers of public buckets. No token can have this name. */
  static final String PUBLIC = "(public)";

  /** Buffers up to this size are part of a connection's fixed size, and need no lock. */
  private static final int FREE_BYTES = 6 * 1024;

  /** An ordinary request holds less until it has authenticated. Larger holders go first. */
  private static final int MODEST_BYTES = 64 * 1024;

  /** Connections that may be accepted while those that were shed for them are still closing. */
  private static final int MAX_CLOSING = 32;

  /** Pending connections lose their buffers first if they have more than this part of the limit. */
  private static final int PENDING_BYTES_DIVISOR = 8;

  /**
   * The limits of a gateway.
   *
   * @param admitted number of connections that have authenticated
   * @param bufferBytes for the buffers of all connections, in the heap and outside it
   * @param minIdle after which a connection makes room for its own share. Before, its client may be
   *     about to use it
   */
  record Limits(int admitted, long bufferBytes, Duration minIdle) {
    static final int MAX_SPARE = 1024;

    /** Returns the number of all connections, so that new ones always have room to authenticate. */
    int total() {
      return admitted + Math.max(16, Math.min(MAX_SPARE, admitted / 2));
    }
  }

  private static final class Share {
    /** Oldest first. */
    final Set<Connection> open = new LinkedHashSet<>();

    /** The open ones with charged buffers, by the time since these last shrank. */
    final Set<Connection> buffering = new LinkedHashSet<>();

    /** Includes closed connections whose requests are still running. So does {@link #bytes}. */
    int size;

    long bytes;

    /** The number of requests in flight. */
    final AtomicInteger running = new AtomicInteger();
  }

  final LongAdder shed = new LongAdder();

  private final Limits limits;
  private final Share pending = new Share();
  private final Map<String, Share> byToken = new HashMap<>();
  private final List<Consumer<Boolean>> ports = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Boolean> drained = new CompletableFuture<>();
  private volatile boolean draining;
  private long nextWarningNanos = System.nanoTime();
  private int count;
  private volatile long bytes;

  Connections(Limits limits) {
    this.limits = limits;
  }

  Limits limits() {
    return limits;
  }

  synchronized int count() {
    return count;
  }

  long bufferedBytes() {
    return bytes;
  }

  /** Registers a callback that pauses a port's accepting with false, and resumes it with true. */
  void addPort(Consumer<Boolean> accepts) {
    ports.add(accepts);
  }

  /**
   * Adds an accepted connection. At the limit, it replaces the oldest pending one.
   *
   * @param close closes the socket: gracefully if it gets true, or else with a reset. Runs on any
   *     thread, and must not block
   */
  synchronized Connection add(Consumer<Boolean> close) {
    Connection connection = new Connection(close);
    connection.join(pending);
    if (++count > limits.total()) {
      pending.open.iterator().next().shed();
    }
    if (count >= limits.total() + MAX_CLOSING) {
      ports.forEach(accepts -> accepts.accept(false));
    }
    return connection;
  }

  /**
   * Sheds a connection of public readers, or of a token that has more than this one, or else one of
   * the largest share that has long been idle. Returns false if there is none.
   */
  private boolean makeRoomFor(String token) {
    warn();
    int own = byToken.containsKey(token) ? byToken.get(token).size : 0;
    boolean isPublic = token.equals(PUBLIC);
    Share loser =
        isPublic ? largest().getValue() : byToken.getOrDefault(PUBLIC, largest().getValue());
    boolean mustYield = !isPublic && (loser == byToken.get(PUBLIC) || loser.size > own + 1);
    long now = System.nanoTime();
    Optional<Connection> victim =
        loser.open.stream()
            .filter(
                it ->
                    mustYield
                        || (it.isIdle() && now - it.lastUsedNanos >= limits.minIdle().toNanos()))
            .min(
                Comparator.comparing((Connection it) -> !it.isIdle())
                    .thenComparingLong(it -> it.lastUsedNanos - now));
    victim.ifPresent(Connection::shed);
    return mustYield || victim.isPresent();
  }

  private Map.Entry<String, Share> largest() {
    return Collections.max(byToken.entrySet(), Comparator.comparingInt(it -> it.getValue().size));
  }

  private void warn() {
    if (System.nanoTime() - nextWarningNanos >= 0) {
      nextWarningNanos = System.nanoTime() + WARNING_INTERVAL.toNanos();
      LOG.warn(
          "Refusing or closing connections at a limit (see docs/limits.md): {} are authenticated of"
              + " at most {}, {} are not, and their buffers have {} of {} bytes.{}",
          count - pending.size,
          limits.admitted(),
          pending.size,
          bytes,
          limits.bufferBytes(),
          byToken.isEmpty() || largest().getKey().isEmpty()
              ? ""
              : " Most belong to " + largest().getKey());
    }
  }

  /** Only the largest share loses, even if its memory is held by requests that cannot be ended. */
  private void shedBuffers() {
    while (bytes > limits.bufferBytes()) {
      Share loser =
          pending.bytes > limits.bufferBytes() / PENDING_BYTES_DIVISOR
              ? pending
              : shares().max(Comparator.comparingLong(share -> share.bytes)).orElseThrow();
      if (loser.buffering.isEmpty()) {
        return;
      }
      loser.buffering.stream()
          .filter(it -> it.charged > MODEST_BYTES)
          .findFirst()
          .orElse(loser.buffering.iterator().next())
          .shed();
    }
  }

  private Stream<Share> shares() {
    return Stream.concat(Stream.of(pending), byToken.values().stream());
  }

  /** Whether all connections close after their next reply. */
  boolean areDraining() {
    return draining;
  }

  /**
   * Closes idle connections at once, and the others after their reply, which Akka HTTP might
   * truncate (akka-http issue 4060). Returns whether all closed before the deadline.
   */
  synchronized CompletionStage<Boolean> drain(Duration deadline) {
    draining = true;
    shares().flatMap(share -> share.open.stream()).toList().forEach(it -> it.onDrain.run());
    completeIfDrained();
    return drained.copy().completeOnTimeout(false, deadline.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void completeIfDrained() {
    if (draining && shares().allMatch(share -> share.open.isEmpty())) {
      drained.completeAsync(() -> true);
    }
  }

  /** One connection. It counts until its socket, its stream and its last request have ended. */
  final class Connection {

    private final Consumer<Boolean> close;
    private final AtomicLong buffers = new AtomicLong();
    private volatile Runnable onDrain = () -> {};
    private volatile long requestBytes;
    private volatile long lastUsedNanos;
    private volatile long charged;
    private volatile boolean isOpen = true;
    private volatile String token;

    private boolean hasClosed;
    private boolean hasStopped;

    /** Null once the connection no longer counts. */
    private volatile Share share;

    /** Null unless a share counts the request in flight. */
    private volatile AtomicInteger running;

    private Connection(Consumer<Boolean> close) {
      this.close = close;
    }

    /** Moves the connection to the share of its request's token. False if there is no room. */
    boolean admit(String name) {
      if (!name.equals(token) && !moveTo(name)) {
        return false;
      }
      running = share.running;
      running.incrementAndGet();
      return true;
    }

    private boolean moveTo(String name) {
      synchronized (Connections.this) {
        if (share == pending && count - pending.size >= limits.admitted() && !makeRoomFor(name)) {
          return false;
        }
        leave();
        token = name;
        join(byToken.computeIfAbsent(name, any -> new Share()));
        // Its request may be more than that share can still hold.
        shedBuffers();
        return isOpen;
      }
    }

    private boolean isIdle() {
      return requestBytes == 0 && buffers.get() == 0;
    }

    /** Whether input may be read before it is needed. Uploads slow down before they are shed. */
    boolean mayReadAhead() {
      return token != null && bytes < limits.bufferBytes() / 2;
    }

    /** Whether memory is so plentiful that input and output may move in large pieces. */
    boolean hasSpareMemory() {
      return token != null && ByteBudget.isNearlyUnused(bytes, limits.bufferBytes());
    }

    boolean hasSmallerShare() {
      synchronized (Connections.this) {
        return isOpen
            && byToken.values().stream().anyMatch(it -> it.running.get() > share.running.get());
      }
    }

    private void join(Share next) {
      share = next;
      share.size++;
      share.bytes += charged;
      if (isOpen) {
        share.open.add(this);
        if (charged > 0) {
          share.buffering.add(this);
        }
      }
    }

    private void leave() {
      share.open.remove(this);
      share.buffering.remove(this);
      share.bytes -= charged;
      if (--share.size == 0 && share != pending) {
        byToken.remove(token);
      }
      share = null;
    }

    /** Adds bytes that are freed when the socket is closed, or subtracts them. */
    void addBuffered(long change) {
      if (buffers.addAndGet(change) + requestBytes > FREE_BYTES || charged > 0) {
        recharge();
      }
    }

    /**
     * Charges for a request, whose memory outlasts the socket. Returns false if the connection is
     * closed, so that the request must not start. {@link #endRequest} must follow either way.
     */
    boolean beginRequest(long size) {
      addToRequest(size);
      return isOpen;
    }

    /** Adds to the memory of the request in flight. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // The steps of a request run one after the other.
    void addToRequest(long size) {
      requestBytes += size;
      addBuffered(0);
    }

    void endRequest() {
      AtomicInteger counted = running;
      running = null;
      if (counted != null) {
        counted.decrementAndGet();
      }
      lastUsedNanos = System.nanoTime();
      requestBytes = 0;
      if (isOpen) {
        addBuffered(0);
      } else {
        onClosed();
      }
    }

    private void recharge() {
      synchronized (Connections.this) {
        if (share != null && settle() > 0) {
          shedBuffers();
        }
      }
    }

    /** Updates the charge, and returns by how much it has grown. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // Callers hold the lock.
    private long settle() {
      long change = Math.max(0, (isOpen ? buffers.get() : 0) + requestBytes - FREE_BYTES) - charged;
      charged += change;
      share.bytes += change;
      bytes += change;
      if (change < 0 || !isOpen) {
        share.buffering.remove(this);
      }
      if (charged > 0 && isOpen) {
        share.buffering.add(this);
      }
      return change;
    }

    private void shed() {
      shed.increment();
      warn();
      isOpen = false;
      share.open.remove(this);
      settle();
      // The kernel may still be sending the last reply of an idle connection.
      close.accept(token != null && isIdle());
    }

    /** Must be called when the socket has been closed. */
    void close() {
      synchronized (Connections.this) {
        hasClosed = true;
        isOpen = false;
        onClosed();
      }
    }

    /** Must be called when the stream has stopped. In a flood, that can lag far behind. */
    void stop() {
      synchronized (Connections.this) {
        hasStopped = true;
        if (!isOpen) {
          onClosed();
        }
      }
    }

    private void onClosed() {
      synchronized (Connections.this) {
        if (share == null) {
          return;
        }
        share.open.remove(this);
        settle();
        if (hasClosed && hasStopped && requestBytes == 0 && charged == 0) {
          leave();
          if (count-- == limits.total() + MAX_CLOSING) {
            ports.forEach(accepts -> accepts.accept(true));
          }
        }
        completeIfDrained();
      }
    }

    /** Sets what ends the connection when the gateway stops. Runs it if that has begun. */
    void onDrain(Runnable action) {
      onDrain = action;
      if (draining) {
        action.run();
      }
    }
  }
}
