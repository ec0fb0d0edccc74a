package dev.ringo.entity;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.catalog.Catalog;
import dev.ringo.replication.ChunkInfo;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Confirms the replica count for an owner, with one majority read for each replica that it removes.
 */
final class CountConfirmation {

  /** How long a read is valid, from its start. A failed one is repeated after this time. */
  private static final Duration VALIDITY = Duration.ofSeconds(5);

  private final Catalog catalog;
  private final ChunkInfo chunk;
  private final Runnable wakeOwner;
  private CompletableFuture<Boolean> read = completedFuture(false);
  private long expiryNanos = System.nanoTime();

  CountConfirmation(Catalog catalog, ChunkInfo chunk, Runnable wakeOwner) {
    this.catalog = catalog;
    this.chunk = chunk;
    this.wakeOwner = wakeOwner;
  }

  /** Uses up a read that has confirmed a count, or returns false and starts one if it is due. */
  boolean tryConsume(int count) {
    long now = System.nanoTime();
    if (!read.isDone()) {
      return false;
    } else if (now - expiryNanos >= 0) {
      expiryNanos = now + VALIDITY.toNanos();
      read = catalog.sync().toCompletableFuture();
      read.minimalCompletionStage().thenRun(wakeOwner);
      return false;
    } else if (!read.join()) {
      return false;
    }
    expiryNanos = now;
    return catalog.replicaCount(chunk) == count;
  }
}
