package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.catalog.Catalog;
import dev.ringo.catalog.CatalogEntry;
import dev.ringo.entity.CreateChunk.CreateReply;
import dev.ringo.entity.CreateChunk.CreateStatus;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Ownership;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Rolls over an owner's chunk: seals it when it is full, and has the next chunk created.
 *
 * <pre>
 *   open ──full──> sealed ──committed──> next chunk created ──recorded in the log──> closed
 * </pre>
 *
 * So a next chunk exists only if this one accepts no more data, and writers are sent there only
 * once the log records it. An owner that finds the record never creates the next chunk again: its
 * replicas may only be unreachable.
 */
final class Sealing {

  private static final Duration RETRY_BACKOFF = Duration.ofMillis(300);

  private final ChunkContext chunk;
  private final ChunkInfo info;
  private final Ownership ownership;
  private final Catalog catalog;
  private final ActorRef<CreateReply> onCreated;

  /** Bytes of user data that this ownership has appended. */
  private long appended;

  private long retryAtNanos = System.nanoTime();

  /** A random number, so that replies to an earlier ownership of this entity are ignored. */
  private final long request = ThreadLocalRandom.current().nextLong();

  Sealing(ChunkContext chunk) {
    this.chunk = chunk;
    this.info = chunk.info();
    this.ownership = chunk.ownership();
    this.catalog = Catalog.get(chunk.actor().getSystem());
    this.onCreated = chunk.onReply(CreateReply.class, this::onCreateReply);
  }

  void appended(long bytes) {
    appended += bytes;
    // A next chunk exists, so this one was sealed: the seal was lost with a majority of the
    // replicas.
    if (!ownership.isSealed() && isListed()) {
      ownership.seal();
    }
    advance();
  }

  /** Takes the next step. Must be called after commits and periodically, while the owner serves. */
  void advance() {
    long max = catalog.policy(info.domain()).chunkBytes(chunk.settings().chunkBytes());
    if (!ownership.isSealed() && chunk.deduplication().bytes() + appended >= max) {
      ownership.seal();
    }
    if (ownership.isSealCommitted() && !ownership.hasNext()) {
      if (isListed()) {
        ownership.next();
      } else if (System.nanoTime() - retryAtNanos >= 0) {
        retryAtNanos = System.nanoTime() + RETRY_BACKOFF.toNanos();
        chunk
            .actor()
            .getLog()
            .debug("{} of {} is full: chunk {} follows", info.id(), info.domain(), next().number());
        Owners.get(chunk.actor().getSystem()).tell(new CreateChunk(request, next(), onCreated));
      }
    }
  }

  private boolean isListed() {
    return catalog
        .find(info.domain())
        .filter(entry -> entry.chunks() > next().number())
        .isPresent();
  }

  /** Returns the next chunk. It has the same creation id, which makes the request idempotent. */
  private ChunkInfo next() {
    return info.at(info.number() + 1);
  }

  /** Records that the next chunk exists. After any other reply, the request is retried. */
  private void onCreateReply(CreateReply reply) {
    boolean isTable = reply.existing().filter(ChunkInfo::isTable).isPresent();
    boolean exists =
        reply.request() == request && reply.status() != CreateStatus.UNAVAILABLE && !isTable;
    if (exists && ownership.isSealCommitted()) {
      ownership.next();
    }
  }

  /** Whether puts have to wait for the next chunk. */
  boolean awaitsNext() {
    return ownership.isSealed() && !ownership.isClosed();
  }

  /** Returns a lower bound on the domain's chunk count. */
  long chunks() {
    if (!ownership.isClosed()) {
      return info.number() + 1;
    }
    long listed = catalog.find(info.domain()).map(CatalogEntry::chunks).orElse(0L);
    return Math.max(info.number() + 2, listed);
  }
}
