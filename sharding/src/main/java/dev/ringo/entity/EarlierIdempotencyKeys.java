package dev.ringo.entity;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.IdempotencyKeyIndex;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.SealedIdempotencyKeys;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Loads the unexpired idempotency keys of a domain's sealed chunks, because a put may be resent
 * after its chunk was sealed. The node keeps the last load of each domain, so the next one reads
 * only the chunks that were sealed since. Thread-safe.
 */
final class EarlierIdempotencyKeys {
  /**
   * What the previous chunk's owner knows at its seal.
   *
   * @param mayHaveKeys false if no sealed chunk has an unexpired key
   * @param holders replicas that have the previous chunk up to {@code upTo}, including its seal.
   *     They answer before they are closed, and were responsive a moment ago
   */
  record Handover(boolean mayHaveKeys, List<ReplicaId> holders, long upTo) {
    static final Handover NONE = new Handover(true, List.of(), 0);
  }

  /**
   * The idempotency keys of a sealed chunk.
   *
   * @param isRecent whether the chunk before it may have keys that have not expired, too
   */
  record Sealed(IdempotencyKeyIndex keys, boolean isRecent) {}

  /** Reads the keys of one sealed chunk. */
  interface Source {
    /**
     * Makes one attempt, which never fails and takes some time if its result is empty.
     *
     * @param failures the number of earlier attempts
     */
    CompletionStage<Optional<Sealed>> read(ChunkInfo chunk, Handover handover, int failures);
  }

  private static final int MAX_PARALLELISM = 8;
  private static final int MAX_DOMAINS = 10_000;

  /** Number of failed attempts to read a chunk after which its load counts as stalled. */
  private static final int ATTEMPTS_UNTIL_STALLED = 4;

  private final Source source;
  private final long retentionSeconds;
  private final Executor executor;

  /** The newest load by the domain's first chunk. Evicted under memory pressure. */
  private final Cache<ChunkInfo, Load> loads;

  EarlierIdempotencyKeys(Source source, long retentionSeconds, Executor executor) {
    this.source = source;
    this.retentionSeconds = retentionSeconds;
    this.executor = executor;
    this.loads =
        Caffeine.newBuilder()
            .maximumSize(MAX_DOMAINS)
            .softValues()
            .expireAfterWrite(Duration.ofSeconds(retentionSeconds))
            .executor(executor)
            .build();
  }

  /** Returns the load of the keys of all chunks before one, and starts it if necessary. */
  synchronized Load before(ChunkInfo chunk, Handover handover) {
    Load last = loads.getIfPresent(chunk.at(0));
    if (last != null && last.chunk.equals(chunk)) {
      return last;
    }
    boolean isNewest = last == null || last.chunk.number() < chunk.number();
    Load load = new Load(chunk, handover, isNewest ? last : null);
    if (isNewest) {
      loads.put(chunk.at(0), load);
    }
    if (handover.mayHaveKeys()) {
      load.readNext();
    } else {
      load.complete(SealedIdempotencyKeys.NONE);
    }
    return load;
  }

  /**
   * Reads backwards with increasing read-ahead, up to an old chunk or to the node's previous load.
   * Ends at the latest when the unread keys have expired.
   */
  final class Load {
    private final ChunkInfo chunk;
    private final Handover handover;
    private final long startSeconds = DeduplicationWindowLoader.elapsedSeconds();
    private final CompletableFuture<SealedIdempotencyKeys> result = new CompletableFuture<>();

    /** The chunks that are being read, from the newest to the oldest. */
    private final Queue<CompletionStage<Sealed>> reading = new ArrayDeque<>();

    /** The keys that were read, from the oldest chunk to the newest. */
    private final Deque<IdempotencyKeyIndex> read = new ArrayDeque<>();

    /** The load of the older chunks; null if there is none, or once this load is complete. */
    private volatile Load previous;

    private volatile boolean isStalled;
    private long next;
    private int parallelism = 1;

    private Load(ChunkInfo chunk, Handover handover, Load previous) {
      this.chunk = chunk;
      this.handover = handover;
      this.previous = previous;
      this.next = chunk.number() - 1;
    }

    CompletionStage<SealedIdempotencyKeys> result() {
      return result;
    }

    /** Returns the keys, newest first; empty until all are read. */
    Optional<List<IdempotencyKeyIndex>> keys() {
      return Optional.ofNullable(result.getNow(null)).map(SealedIdempotencyKeys::indexes);
    }

    /** Returns the keys read so far, newest first, if some chunk has repeatedly not responded. */
    Optional<List<IdempotencyKeyIndex>> partialIfStalled() {
      List<IdempotencyKeyIndex> keys = new ArrayList<>();
      boolean isAnyStalled = false;
      for (Load load = this; load != null; load = load.addKeysTo(keys)) {
        isAnyStalled |= load.isStalled;
      }
      return isAnyStalled ? Optional.of(keys) : Optional.empty();
    }

    /** Adds the keys that this load has, and returns the load of the older ones, or null. */
    private synchronized Load addKeysTo(List<IdempotencyKeyIndex> keys) {
      read.descendingIterator().forEachRemaining(keys::add);
      keys.addAll(result.getNow(SealedIdempotencyKeys.NONE).indexes());
      return previous;
    }

    private synchronized void readNext() {
      long oldest = previous == null ? 0 : previous.chunk.number();
      for (; next >= oldest && reading.size() < parallelism; next--) {
        reading.add(keysOf(chunk.at(next), 0));
      }
      parallelism = Math.min(2 * parallelism, MAX_PARALLELISM);
      if (!reading.isEmpty()) {
        reading.remove().thenAcceptAsync(this::onRead, executor);
      } else if (previous != null) {
        previous.result().thenAcceptAsync(this::complete, executor);
      } else {
        complete(SealedIdempotencyKeys.NONE);
      }
    }

    private CompletionStage<Sealed> keysOf(ChunkInfo earlier, int failures) {
      long elapsed = DeduplicationWindowLoader.elapsedSeconds() - startSeconds;
      if (result.isDone() || elapsed > retentionSeconds) {
        return completedStage(new Sealed(new IdempotencyKeyIndex(), false));
      } else if (failures >= ATTEMPTS_UNTIL_STALLED) {
        isStalled = true;
      }
      boolean isPrevious = earlier.number() == chunk.number() - 1;
      return source
          .read(earlier, isPrevious ? handover : Handover.NONE, failures)
          .thenComposeAsync(
              keys -> keys.isEmpty() ? keysOf(earlier, failures + 1) : completedStage(keys.get()),
              executor);
    }

    private synchronized void onRead(Sealed earlier) {
      isStalled = false;
      read.addFirst(earlier.keys());
      if (earlier.isRecent()) {
        readNext();
      } else {
        complete(SealedIdempotencyKeys.NONE);
      }
    }

    private synchronized void complete(SealedIdempotencyKeys older) {
      long now = DeduplicationWindowLoader.elapsedSeconds();
      SealedIdempotencyKeys all = older;
      while (!read.isEmpty()) {
        all = all.plus(read.removeFirst(), retentionSeconds, now);
      }
      previous = null;
      reading.clear();
      result.complete(all);
    }
  }
}
