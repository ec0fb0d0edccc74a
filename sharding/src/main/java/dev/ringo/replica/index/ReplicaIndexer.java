package dev.ringo.replica.index;

import dev.ringo.objects.search.EntrySummary;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.ring.ChunkId;
import dev.ringo.storage.log.KeyScan;
import dev.ringo.storage.log.StoredLog;
import dev.ringo.storage.lsm.LsmIndex;
import dev.ringo.storage.lsm.Source;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds a node's closed replicas to the key index, and removes the sources whose replicas are gone.
 * Confined to the index's writer, except for {@link #enqueue}. Times are in milliseconds.
 */
final class ReplicaIndexer {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaIndexer.class);

  /** Bytes of entries that one step reads. */
  private static final int STEP_BYTES = 2 * 1024 * 1024;

  private static final long MIN_BACKOFF = 1_000;
  private static final long MAX_BACKOFF = 60_000;

  private record Retry(long due, long backoff) {}

  private record Build(
      ChunkId chunk,
      Source.Identity identity,
      KeyScan scan,
      LsmIndex.SourceWriter writer,
      BitSet obsolete) {
    void add(byte[] key, long index, long offset, int length, EntrySummary entry) {
      writer.add(
          key, index, offset, length, obsolete.get((int) index) ? entry.asObsolete() : entry);
    }
  }

  private final IndexedNode node;
  private final LsmIndex index;
  private final IndexCoverage coverage;
  private final Runnable onErasedKeys;

  /** The chunks to examine. Guarded by itself. */
  private final Set<ChunkId> changed = new LinkedHashSet<>();

  /** The chunks to index, in order. */
  private final Set<ChunkId> queue = new LinkedHashSet<>();

  /** The chunks that could not be read, and are not read again before their retry is due. */
  private final Set<ChunkId> failed = new HashSet<>();

  private final Map<ChunkId, Retry> retries = new HashMap<>();
  private Optional<Build> build = Optional.empty();

  /**
   * @param onErasedKeys called when a source with erased keys is removed instead of being purged
   */
  ReplicaIndexer(IndexedNode node, LsmIndex index, IndexCoverage coverage, Runnable onErasedKeys) {
    this.node = node;
    this.index = index;
    this.coverage = coverage;
    this.onErasedKeys = onErasedKeys;
  }

  void enqueue(ChunkId chunk) {
    synchronized (changed) {
      changed.add(chunk);
    }
  }

  /** Queues changed replicas. Only stale sources are given up, as a replica may be reloading. */
  void examineChanges(long now) {
    List<ChunkId> chunks;
    synchronized (changed) {
      chunks = List.copyOf(changed);
      changed.clear();
    }
    index.remove(chunks.stream().filter(coverage::isStale).toList());
    for (ChunkId chunk : chunks) {
      if (unindexed(chunk).isPresent()) {
        queue.add(chunk);
      } else if (coverage.refresh(chunk)) {
        retryLater(chunk, now);
      }
    }
  }

  /** Returns a chunk's replica if it can be indexed and no source was read from it. */
  private Optional<PublishedReplica> unindexed(ChunkId chunk) {
    Optional<Source.Identity> indexed = index.source(chunk).map(Source::identity);
    return readable(chunk)
        .filter(replica -> !indexed.equals(Optional.of(IndexedReplica.identityOf(replica))));
  }

  private Optional<PublishedReplica> readable(ChunkId chunk) {
    return node.replicaOf(chunk)
        .filter(IndexedReplica::isIndexable)
        .filter(replica -> !node.isDeleted(replica.info().domain()))
        .filter(replica -> !replica.stored().damage().hasUnknownKeys());
  }

  private void retryLater(ChunkId chunk, long now) {
    retries.putIfAbsent(chunk, new Retry(now + MIN_BACKOFF, MIN_BACKOFF));
  }

  /** Examines the chunks whose backoff has ended, and removes their obsolete sources. */
  void retry(long now) {
    List<ChunkId> obsolete = new ArrayList<>();
    for (ChunkId chunk : List.copyOf(retries.keySet())) {
      Retry retry = retries.get(chunk);
      if (!coverage.refresh(chunk)) {
        retries.remove(chunk);
        failed.remove(chunk);
      } else if (retry.due() <= now) {
        long backoff = Math.min(MAX_BACKOFF, 2 * retry.backoff());
        retries.put(chunk, new Retry(now + backoff, backoff));
        failed.remove(chunk);
        queue.add(chunk);
        Optional<Source> source = index.source(chunk);
        if (source.filter(this::isGone).isPresent()) {
          obsolete.add(chunk);
        } else if (source.filter(this::hasMissedErasure).isPresent()) {
          obsolete.add(chunk);
          onErasedKeys.run();
        }
      }
    }
    index.remove(obsolete);
  }

  /** An unpublished replica may return for as long as its data file exists. */
  private boolean isGone(Source source) {
    Optional<PublishedReplica> replica = node.replicaOf(source.chunk());
    if (replica.isPresent()) {
      return !IndexedReplica.identityOf(replica.get()).equals(source.identity());
    }
    try {
      // A missing file has the id 0, as has one whose first frame is damaged.
      return source.identity().dataFile() == 0
          || node.dataFile(source.chunk())
              .filter(file -> file.id() == source.identity().dataFile())
              .isEmpty();
    } catch (UncheckedIOException e) {
      return false;
    }
  }

  private boolean hasMissedErasure(Source source) {
    return readable(source.chunk())
        .filter(replica -> replica.entries().entries() < source.records())
        .filter(replica -> !node.isErasing(replica.info().domain()))
        .isPresent();
  }

  boolean hasWork() {
    return build.isPresent() || !queue.isEmpty();
  }

  /** Adds a part of a replica to the index's buffer, and returns whether that was its last part. */
  boolean step(long now) {
    while (build.isEmpty() && !queue.isEmpty()) {
      ChunkId chunk = queue.iterator().next();
      queue.remove(chunk);
      // An incomplete source waits for a flush, after which its chunk is examined again.
      if (!index.isIncomplete(chunk) && !failed.contains(chunk)) {
        build = unindexed(chunk).map(replica -> begin(chunk, replica));
      }
    }
    return build.isPresent() && advance(build.get(), now);
  }

  private Build begin(ChunkId chunk, PublishedReplica replica) {
    Source.Identity identity = IndexedReplica.identityOf(replica);
    long domain = LsmIndex.hashOf(replica.info().domain());
    LsmIndex.SourceWriter writer = index.begin(chunk, domain, replica.info().number(), identity);
    return new Build(
        chunk, identity, new KeyScan(replica.seal()), writer, node.obsoleteIn(replica));
  }

  private boolean advance(Build current, long now) {
    ChunkId chunk = current.chunk();
    Optional<PublishedReplica> replica =
        readable(chunk)
            .filter(found -> IndexedReplica.identityOf(found).equals(current.identity()));
    if (replica.isEmpty() || !index.isIncomplete(chunk)) {
      abandon(chunk, now);
      return false;
    }
    StoredLog log = replica.get().stored();
    try {
      if (current.scan().advance(log, STEP_BYTES, current::add)) {
        node.makeDurable(chunk);
        current.writer().finish(current.scan().hasUnlistedEntries());
        build = Optional.empty();
        return true;
      }
    } catch (IOException | RuntimeException e) {
      LOG.info("The replica of {} cannot be indexed now: {}", chunk, e.toString());
      failed.add(chunk);
      abandon(chunk, now);
      if (log.isDamaged()) {
        node.onDamage(chunk);
      }
    }
    return false;
  }

  private void abandon(ChunkId chunk, long now) {
    build = Optional.empty();
    index.remove(List.of(chunk));
    retryLater(chunk, now);
  }
}
