package dev.ringo.entity;

import dev.ringo.catalog.Catalog;
import dev.ringo.cluster.ClusterClock;
import dev.ringo.cluster.ClusterView;
import dev.ringo.format.IdempotencyKey;
import dev.ringo.replica.IdentitiesRequest;
import dev.ringo.replica.IdentitiesRequest.Identified;
import dev.ringo.replica.ReplicaReader;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.IdempotencyKeyIndex;
import dev.ringo.ring.NodeId;
import dev.ringo.storage.log.StoredLog.Identity;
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
 * Loads the unexpired idempotency keys of earlier chunks, because a put may be resent after its
 * chunk was sealed. Reads backwards from the newest chunk, with increasing read-ahead. The node
 * caches the result for the owners of later chunks.
 */
final class EarlierIdempotencyKeys {

  /**
   * The idempotency keys of a sealed chunk.
   *
   * @param isRecent whether the chunk before it may have keys that have not expired, too
   */
  record Sealed(IdempotencyKeyIndex keys, boolean isRecent) {}

  private static final Duration RETRY_BACKOFF = Duration.ofMillis(50);

  /** Maximum reply timeout: a replica may have to read 100 MB for it. */
  private static final long MAX_TIMEOUT_MILLIS = 2_000;

  private static final int MAX_PARALLELISM = 8;

  /**
   * Number of attempts after which the owner of an old chunk skips an earlier chunk. It still tries
   * first, because after a restart, restored or merged entries make a new chunk look old.
   */
  private static final int ATTEMPTS_IF_OLD = 4;

  private final ChunkContext chunk;
  private final ClusterView view;
  private final ClusterClock clock;
  private final Catalog catalog;
  private final long retentionSeconds;
  private final long startSeconds = DeduplicationWindowLoader.elapsedSeconds();
  private final List<IdempotencyKeyIndex> keys = new ArrayList<>();

  /** The chunks that are being read, from the newest to the oldest. */
  private final Queue<CompletionStage<Sealed>> reading = new ArrayDeque<>();

  /** The number of the chunk to read after these. */
  private long next;

  private int parallelism = 1;
  private volatile boolean isStopped;

  /** Creates the reader for an owned chunk. */
  EarlierIdempotencyKeys(ChunkContext chunk) {
    this.chunk = chunk;
    this.next = chunk.info().number() - 1;
    this.view = chunk.view();
    this.clock = ClusterClock.get(chunk.actor().getSystem());
    this.catalog = Catalog.get(chunk.actor().getSystem());
    this.retentionSeconds =
        DeduplicationWindowLoader.retentionSeconds(chunk.settings().deduplication());
  }

  void stop() {
    isStopped = true;
  }

  /** Whether the keys that were not read have expired by now, or are not needed any more. */
  private boolean isObsolete() {
    return isStopped
        || DeduplicationWindowLoader.elapsedSeconds() - startSeconds > retentionSeconds;
  }

  /** Returns the keys of each chunk. Waits while the node has no capacity for keys. */
  CompletionStage<List<IdempotencyKeyIndex>> read() {
    boolean hasCapacity = chunk.limits().keys().get() < chunk.settings().deduplication().keys();
    return hasCapacity || isObsolete() ? readNext() : view.after(RETRY_BACKOFF, this::read);
  }

  private CompletionStage<List<IdempotencyKeyIndex>> readNext() {
    for (; next >= 0 && reading.size() < parallelism; next--) {
      reading.add(keysOf(chunk.info().at(next)));
    }
    parallelism = Math.min(2 * parallelism, MAX_PARALLELISM);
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
    SoftReference<Sealed> cached = chunk.limits().sealedKeys().get(earlier);
    Sealed known = cached == null ? null : cached.get();
    return known == null ? new Pages(earlier).read() : CompletableFuture.completedFuture(known);
  }

  private Sealed cache(ChunkInfo earlier, Sealed read) {
    // The delayed step must not hold this object, and with it the memory of a stopped owner.
    Map<ChunkInfo, SoftReference<Sealed>> cached = chunk.limits().sealedKeys();
    cached.put(earlier, new SoftReference<>(read));
    CompletableFuture.delayedExecutor(retentionSeconds, TimeUnit.SECONDS)
        .execute(() -> cached.remove(earlier));
    return read;
  }

  /** The pages with the keys of one chunk. */
  private final class Pages {
    private final ChunkInfo earlier;
    private final IdempotencyKeyIndex found = new IdempotencyKeyIndex();

    /** The next index to read; 0 at the beginning. */
    private long from;

    /** The number of failed attempts. Each attempt uses a different node. */
    private int failures;

    /** The reply timeout. It is short at first if the replicas may not be closed yet. */
    private long timeoutMillis;

    Pages(ChunkInfo earlier) {
      this.earlier = earlier;
      this.timeoutMillis = earlier.number() == chunk.info().number() - 1 ? 50 : 400;
    }

    CompletionStage<Sealed> read() {
      boolean shouldSkip = failures >= ATTEMPTS_IF_OLD && chunk.deduplication().isOld();
      if (shouldSkip
          || isObsolete()
          || catalog.policy(earlier.domain()).isExpired(earlier.number())) {
        return CompletableFuture.completedFuture(new Sealed(found, false));
      }
      return ask()
          .thenCompose(
              page -> {
                if (page.isPresent()) {
                  return add(page.get());
                }
                failures++;
                timeoutMillis = Math.min(4 * timeoutMillis, MAX_TIMEOUT_MILLIS);
                return view.after(RETRY_BACKOFF, this::read);
              });
    }

    /** Asks a closed replica, so that no owner has to wake up. */
    private CompletionStage<Optional<Identified>> ask() {
      List<NodeId> nodes = view.membership().nearest(earlier.id());
      return nodes.isEmpty()
          ? CompletableFuture.completedFuture(Optional.empty())
          : view.<ReplicaReader.Command, Identified>ask(
              nodes.get(failures % nodes.size()),
              ReplicaReader.NAME,
              replyTo ->
                  new IdentitiesRequest(
                      Optional.empty(),
                      earlier.id(),
                      from,
                      0,
                      retentionSeconds,
                      0,
                      false,
                      earlier.number(),
                      replyTo),
              Duration.ofMillis(timeoutMillis));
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
      return CompletableFuture.completedFuture(cache(earlier, new Sealed(found, isRecent)));
    }

    private void add(IdempotencyKey key, Identity identity) {
      found.add(
          key,
          DeduplicationWindowLoader.known(identity),
          DeduplicationWindowLoader.elapsedSeconds(),
          DeduplicationWindowLoader.estimatePutSecond(identity, clock));
    }
  }
}
