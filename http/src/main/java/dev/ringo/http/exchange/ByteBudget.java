package dev.ringo.http.exchange;

import akka.Done;
import akka.NotUsed;
import akka.stream.javadsl.Source;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A limit for the number of bytes in memory. Before it refuses a request, it reclaims the memory of
 * the transfers that have waited longest for their clients. Thread-safe.
 */
public final class ByteBudget {

  private static final Duration DEFAULT_GRACE_PERIOD = Duration.ofSeconds(1);

  /** When each current stall began, in nanoseconds, oldest first. */
  private final Map<Charge.Stall, Long> stalls = new LinkedHashMap<>();

  private final long limit;
  private final Duration gracePeriod;
  private long used;

  /** The number of bytes for which {@link #waiter} waits. */
  private long requested;

  private CompletableFuture<Done> waiter = CompletableFuture.completedFuture(Done.getInstance());

  public ByteBudget(long limit) {
    this(limit, DEFAULT_GRACE_PERIOD);
  }

  /** Creates a budget that reclaims memory only after a stall of at least {@code gracePeriod}. */
  public ByteBudget(long limit, Duration gracePeriod) {
    this.limit = limit;
    this.gracePeriod = gracePeriod;
  }

  /**
   * Reclaims memory from stalled transfers until the bytes fit, and returns whether they do. They
   * always fit if nothing is in use, so that oversized requests can proceed.
   */
  public synchronized boolean makeRoom(long bytes) {
    while (used > 0 && used + bytes > limit) {
      if (!reclaimOldest()) {
        return false;
      }
    }
    return true;
  }

  private boolean reclaimOldest() {
    if (stalls.isEmpty()) {
      return false;
    }
    Charge.Stall oldest = stalls.keySet().iterator().next();
    if (System.nanoTime() - stalls.get(oldest) < gracePeriod.toNanos()) {
      return false;
    }
    stalls.remove(oldest);
    oldest.reclaim();
    return true;
  }

  synchronized void addStall(Charge.Stall stall) {
    stalls.putIfAbsent(stall, System.nanoTime());
  }

  synchronized void removeStall(Charge.Stall stall) {
    stalls.remove(stall);
  }

  /** Acquires bytes as soon as they fit. Only one caller may wait. */
  public synchronized CompletionStage<Done> acquireAsync(long bytes) {
    requested = bytes;
    waiter = new CompletableFuture<>();
    serve();
    return waiter;
  }

  /** Acquires bytes that are already in memory, even beyond the limit. */
  public synchronized void forceAcquire(long bytes) {
    used += bytes;
  }

  public synchronized void release(long bytes) {
    used -= bytes;
    serve();
  }

  private void serve() {
    if (!waiter.isDone() && makeRoom(requested)) {
      used += requested;
      waiter.complete(Done.getInstance());
    }
  }

  /**
   * Holds bytes while a reply is sent. The stream can run once, and fails if they are reclaimed.
   */
  public <T> Source<T, NotUsed> holdDuring(Source<T, ?> stream, long bytes) {
    Charge charge = Charge.to(this);
    return stream
        .via(new ChargedReply<>(charge))
        .mapMaterializedValue(
            started -> {
              charge.overdraw(bytes);
              return NotUsed.getInstance();
            });
  }

  public synchronized long used() {
    return used;
  }

  public long limit() {
    return limit;
  }
}
