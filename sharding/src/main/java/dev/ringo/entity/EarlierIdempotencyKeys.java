package dev.ringo.entity;

import dev.ringo.catalog.Catalog;
import dev.ringo.cluster.ClusterClock;
import dev.ringo.cluster.ClusterView;
import dev.ringo.format.IdempotencyKey;
import dev.ringo.storage.log.StoredLog.Identity;
import dev.ringo.replica.CopyReader;
import dev.ringo.replica.IdentitiesRequest;
import dev.ringo.replica.IdentitiesRequest.Identified;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.KnownKeys;
import dev.ringo.ring.NodeId;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * The reader of the idempotency keys of earlier chunks that have not expired: a put may be resent
 * after its chunk was sealed. Reads from the newest chunk backwards, and more and more of them
 * ahead. The node keeps what was read for the owners of the next chunks.
 */
final class EarlierIdempotencyKeys {

  /**
   * The idempotency keys of a sealed chunk.
   *
   * @param isRecent whether the chunk before it may have keys that have not expired, too
   */
  record Sealed(KnownKeys keys, boolean isRecent) {}

  private static final Duration ASK_AGAIN = Duration.ofMillis(50);

  /** The longest wait for an answer: a copy may have to read 100 MB for it. */
  private static final long MOST_MILLIS = 2_000;

  private static final int MOST_AT_ONCE = 8;

  /**
   * The attempts after which the owner of an old chunk does without an earlier one. It asks first:
   * after a start, entries that were restored or handed in make a new chunk look old.
   */
  private static final int ATTEMPTS_IF_OLD = 4;

  private final ChunkContext chunk;
  private final ClusterView view;
  private final ClusterClock clock;
  private final Catalog catalog;
  private final long keptSeconds;
  private final long began = KnownEntriesLoader.elapsedSeconds();
  private final List<KnownKeys> keys = new ArrayList<>();

  /** The chunks that are being read, from the newest to the oldest. */
  private final Queue<CompletionStage<Sealed>> reading = new ArrayDeque<>();

  /** The number of the chunk to read after these. */
  private long next;

  private int atOnce = 1;
  private volatile boolean isStopped;

  /** Creates the reader for an owned chunk. */
  EarlierIdempotencyKeys(ChunkContext chunk) {
    this.chunk = chunk;
    this.next = chunk.info().number() - 1;
    this.view = chunk.view();
    this.clock = ClusterClock.get(chunk.actor().getSystem());
    this.catalog = Catalog.get(chunk.actor().getSystem());
    this.keptSeconds = KnownEntriesLoader.keptSeconds(chunk.settings().known());
  }

  void stop() {
    isStopped = true;
  }

  /** Whether the keys that were not read have expired by now, or are not needed any more. */
  private boolean isOver() {
    return isStopped || KnownEntriesLoader.elapsedSeconds() - began > keptSeconds;
  }

  /** Returns the keys of each chunk. Waits while the node has no room for keys. */
  CompletionStage<List<KnownKeys>> read() {
    boolean hasRoom = chunk.limits().keys().get() < chunk.settings().known().keys();
    return hasRoom || isOver() ? readNext() : view.after(ASK_AGAIN, this::read);
  }

  private CompletionStage<List<KnownKeys>> readNext() {
    for (; next >= 0 && reading.size() < atOnce; next--) {
      reading.add(keysOf(chunk.info().at(next)));
    }
    atOnce = Math.min(2 * atOnce, MOST_AT_ONCE);
    return reading
        .remove()
        .thenComposeAsync(
            earlier -> {
              keys.add(earlier.keys());
              if (earlier.isRecent() && (next >= 0 || !reading.isEmpty())) {
                return readNext();
              }
              stop();
              return CompletableFuture.completedFuture(keys);
            });
  }

  private CompletionStage<Sealed> keysOf(ChunkInfo earlier) {
    SoftReference<Sealed> kept = chunk.limits().sealedKeys().get(earlier);
    Sealed known = kept == null ? null : kept.get();
    return known == null ? new Pages(earlier).read() : CompletableFuture.completedFuture(known);
  }

  private Sealed keep(ChunkInfo earlier, Sealed read) {
    // The delayed step must not hold this object, and with it the memory of an owner that ended.
    Map<ChunkInfo, SoftReference<Sealed>> kept = chunk.limits().sealedKeys();
    kept.put(earlier, new SoftReference<>(read));
    CompletableFuture.delayedExecutor(keptSeconds, TimeUnit.SECONDS)
        .execute(() -> kept.remove(earlier));
    return read;
  }

  /** The pages with the keys of one chunk. */
  private final class Pages {
    private final ChunkInfo earlier;
    private final KnownKeys found = new KnownKeys();

    /** The next index to read; 0 at the beginning. */
    private long from;

    /** The number of failed attempts. Each attempt asks another node. */
    private int failed;

    /** The wait for an answer. It is short at first if the copies may not be closed yet. */
    private long millis;

    Pages(ChunkInfo earlier) {
      this.earlier = earlier;
      this.millis = earlier.number() == chunk.info().number() - 1 ? 50 : 400;
    }

    CompletionStage<Sealed> read() {
      boolean givesUp = failed >= ATTEMPTS_IF_OLD && chunk.known().isOld();
      if (givesUp || isOver() || catalog.rules(earlier.domain()).isExpired(earlier.number())) {
        return CompletableFuture.completedFuture(new Sealed(found, false));
      }
      return ask()
          .thenCompose(
              page -> {
                if (page.isPresent()) {
                  return add(page.get());
                }
                failed++;
                millis = Math.min(4 * millis, MOST_MILLIS);
                return view.after(ASK_AGAIN, this::read);
              });
    }

    /** Asks a closed copy, so that no owner has to wake up. */
    private CompletionStage<Optional<Identified>> ask() {
      List<NodeId> nodes = view.membership().nearest(earlier.id());
      return nodes.isEmpty()
          ? CompletableFuture.completedFuture(Optional.empty())
          : view.<CopyReader.Command, Identified>ask(
              nodes.get(failed % nodes.size()),
              CopyReader.NAME,
              replyTo ->
                  new IdentitiesRequest(
                      Optional.empty(),
                      earlier.id(),
                      from,
                      0,
                      keptSeconds,
                      0,
                      false,
                      earlier.number(),
                      replyTo),
              Duration.ofMillis(millis));
    }

    private CompletionStage<Sealed> add(Identified page) {
      page.identities().stream()
          .filter(identity -> identity.index() >= page.keysFrom())
          .forEach(identity -> identity.key().ifPresent(key -> add(key, identity)));
      if (from == 0 || page.through() >= from) {
        from = page.through() + 1;
        return read();
      }
      boolean isRecent = page.keysFrom() <= 1 || page.newestBefore() == 0;
      return CompletableFuture.completedFuture(keep(earlier, new Sealed(found, isRecent)));
    }

    private void add(IdempotencyKey key, Identity identity) {
      found.add(
          key,
          KnownEntriesLoader.known(identity),
          KnownEntriesLoader.elapsedSeconds(),
          KnownEntriesLoader.likely(identity, clock));
    }
  }
}
