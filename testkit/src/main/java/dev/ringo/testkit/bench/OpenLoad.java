package dev.ringo.testkit.bench;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.awaitility.Awaitility;

/**
 * Sends requests at fixed rates, whether or not earlier ones are answered. Latency counts from the
 * due time, so a stall cannot hide the requests that it delays (coordinated omission).
 */
final class OpenLoad implements AutoCloseable {

  private static final int SMALL_BYTES = 1_000;
  private static final int LARGE_BYTES = 500_000;
  private static final int KEYS = 100;
  private static final int THREADS_PER_KIND = 128;
  private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(3);
  private static final String ROLLING_DOMAIN = "rolling";

  /** The first two use domains of one chunk, and the others a domain that rolls over. */
  enum Kind {
    OPEN_GET(10),
    OPEN_PUT(5),
    SEALED_GET(10),
    ROLLING_PUT(5),
    LARGE_GET(1),
    LARGE_PUT(1);

    private final long intervalNanos;

    Kind(int perSecond) {
      intervalNanos = 1_000_000_000L / perSecond;
    }

    boolean isSmall() {
      return this != LARGE_GET && this != LARGE_PUT;
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  /** A node's name and the URL of its gateway. */
  record Gateway(String node, URI url) {}

  private record Target(Gateway gateway, String domain, boolean isSmall) {

    Load connect() {
      Peer peer = HttpPeer.of(List.of(gateway.url()), domain);
      return isSmall
          ? new Load(peer, SMALL_BYTES)
          : new Load(peer.withKeyPrefix("large-"), LARGE_BYTES);
    }
  }

  private final Timeline timeline;
  private final long largeKeys;
  private final LongSupplier newKeys = Load.newKeys();
  private final Map<Target, Load> clients = new ConcurrentHashMap<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final List<ExecutorService> senders = new ArrayList<>();
  private volatile List<Gateway> gateways;
  private volatile List<String> openDomains;

  OpenLoad(Timeline timeline, int megabytes) {
    this.timeline = timeline;
    this.largeKeys = megabytes * 1_000_000L / LARGE_BYTES;
  }

  /** Spreads the requests from now on over these gateways and existing domains of one chunk. */
  void route(List<Gateway> newGateways, List<String> newOpenDomains) {
    gateways = newGateways;
    openDomains = newOpenDomains;
  }

  /** Stores what the gets will read, along the current route, and starts the load. */
  void start() {
    Gateway first = gateways.get(0);
    openDomains.forEach(domain -> new Target(first, domain, true).connect().preload(KEYS, 4));
    new Load(HttpPeer.create(List.of(first.url()), ROLLING_DOMAIN), SMALL_BYTES).preload(KEYS, 4);
    // These seal the chunk that has the small values.
    new Target(first, ROLLING_DOMAIN, false).connect().preload(largeKeys, 4);
    for (Kind kind : Kind.values()) {
      ExecutorService sender = Executors.newFixedThreadPool(THREADS_PER_KIND);
      senders.add(sender);
      // Staggers the kinds.
      long offset = kind.intervalNanos * senders.size() / Kind.values().length;
      AtomicLong next = new AtomicLong(timeline.nanos() + offset);
      Runnable tick = () -> sender.execute(request(kind, next.getAndAdd(kind.intervalNanos)));
      var unused =
          timer.scheduleAtFixedRate(
              tick, next.get() - timeline.nanos(), kind.intervalNanos, TimeUnit.NANOSECONDS);
    }
  }

  private Runnable request(Kind kind, long due) {
    boolean isOpen = kind == Kind.OPEN_GET || kind == Kind.OPEN_PUT;
    Target target =
        new Target(anyOf(gateways), isOpen ? anyOf(openDomains) : ROLLING_DOMAIN, kind.isSmall());
    String route = target.domain() + " through " + target.gateway().node();
    return () -> {
      Load client = clients.computeIfAbsent(target, Target::connect);
      long sent = timeline.nanos();
      Optional<String> error = Optional.empty();
      try {
        send(kind, client).toCompletableFuture().join();
      } catch (RuntimeException e) {
        error = Optional.of(String.valueOf(e.getMessage()));
      }
      timeline.add(new Timeline.Request(kind, route, due, sent, timeline.nanos(), error));
    };
  }

  private CompletionStage<?> send(Kind kind, Load client) {
    return switch (kind) {
      case OPEN_GET, SEALED_GET -> client.getOnce(ThreadLocalRandom.current().nextLong(KEYS));
      case LARGE_GET -> client.getOnce(ThreadLocalRandom.current().nextLong(largeKeys));
      case OPEN_PUT, ROLLING_PUT, LARGE_PUT -> client.putOnce(newKeys.getAsLong());
    };
  }

  private static <T> T anyOf(List<T> choices) {
    return choices.get(ThreadLocalRandom.current().nextInt(choices.size()));
  }

  /** Stops the load, and waits for the requests in flight. */
  @Override
  public void close() {
    timer.shutdown();
    senders.forEach(ExecutorService::shutdown);
    Awaitility.await("the last replies")
        .atMost(DRAIN_TIMEOUT)
        .until(() -> senders.stream().allMatch(ExecutorService::isTerminated));
  }
}
