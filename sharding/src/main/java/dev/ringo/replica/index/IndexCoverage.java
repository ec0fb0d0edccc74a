package dev.ringo.replica.index;

import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.lsm.IndexReader;
import dev.ringo.storage.lsm.Posting;
import dev.ringo.storage.lsm.Source;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.IntPredicate;

/**
 * Tracks which of a node's replicas the key index speaks for. It is updated on the thread that
 * publishes a replica or changes a source, so it never lags behind either. Thread-safe; no I/O.
 */
final class IndexCoverage {
  /** A covered chunk. */
  private record Row(ChunkInfo info, Source source, IndexedReplica entries) {}

  /** The covered chunks of a domain at one time. Immutable. */
  static final class Snapshot implements IndexReader.Scope {
    static final Snapshot EMPTY = new Snapshot(1, new TreeMap<>());

    final long version;
    final long domain;
    final BitSet chunks = new BitSet();
    final BitSet withUnindexedEntries = new BitSet();
    private final long first;

    /** By chunk number less {@link #first}; null for a chunk that is not covered. */
    private final Row[] rows;

    private Snapshot(long version, NavigableMap<Long, Row> covered) {
      this.version = version;
      domain = covered.isEmpty() ? 0 : covered.firstEntry().getValue().source().domain();
      first = covered.isEmpty() ? 0 : covered.firstKey();
      rows = new Row[covered.isEmpty() ? 0 : Math.toIntExact(covered.lastKey() - first + 1)];
      for (Row row : covered.values()) {
        int number = Math.toIntExact(row.info().number());
        rows[(int) (number - first)] = row;
        chunks.set(number);
        withUnindexedEntries.set(number, row.source().hasUnindexedEntries());
      }
    }

    ChunkInfo info(long chunk) {
      return rows[(int) (chunk - first)].info();
    }

    IndexedReplica replica(long chunk) {
      return rows[(int) (chunk - first)].entries();
    }

    @Override
    public boolean includes(Posting posting) {
      return chunks.get((int) posting.chunk())
          && rows[(int) (posting.chunk() - first)].source().id() == posting.source();
    }

    @Override
    public boolean allSources(IntPredicate test) {
      return Arrays.stream(rows).allMatch(row -> row == null || test.test(row.source().id()));
    }
  }

  private static final class Domain {
    final NavigableMap<Long, Row> rows = new TreeMap<>();

    /** Null after a change, so that a burst of changes costs one snapshot. */
    volatile Snapshot snapshot;
  }

  private final IndexedNode node;
  private final Function<ChunkId, Optional<Source>> sources;
  private final Map<DomainName, Domain> domains = new ConcurrentHashMap<>();
  private final Map<ChunkId, Row> covered = new ConcurrentHashMap<>();

  /** The closed replicas that should be covered and are not. */
  private final Set<ChunkId> pending = ConcurrentHashMap.newKeySet();

  /** The chunks whose source, if they have one, may list offsets that are no longer valid. */
  private final Set<ChunkId> stale = ConcurrentHashMap.newKeySet();

  private boolean areSourcesLoaded;
  private long version = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE / 2);

  IndexCoverage(IndexedNode node, Function<ChunkId, Optional<Source>> sources) {
    this.node = node;
    this.sources = sources;
  }

  /**
   * Only erasures change an indexed replica, and they lower its number of entries. So a source with
   * more records than that has erased keys, whichever build of Ringo erased them.
   */
  private boolean covers(Source source, PublishedReplica replica) {
    return source.identity().equals(IndexedReplica.identityOf(replica))
        && !isStale(source.chunk())
        && source.records() <= replica.entries().entries()
        && !replica.stored().damage().hasUnknownKeys();
  }

  /** Reevaluates a chunk, and returns whether it has a replica or a source without the other. */
  synchronized boolean refresh(ChunkId chunk) {
    Optional<PublishedReplica> published = node.replicaOf(chunk);
    Optional<PublishedReplica> replica = published.filter(IndexedReplica::isIndexable);
    Optional<Source> source = sources.apply(chunk);
    if (source.isEmpty() && areSourcesLoaded) {
      stale.remove(chunk);
    } else if (published.isPresent() && !published.get().isSealed()) {
      // A replica that lost its unsynced tail receives it again in other batches, at other offsets.
      stale.add(chunk);
    }
    if (replica.isPresent() && source.isPresent() && covers(source.get(), replica.get())) {
      cover(source.get(), replica.get());
      pending.remove(chunk);
      return false;
    }
    if (replica.isPresent()) {
      pending.add(chunk);
    } else {
      pending.remove(chunk);
    }
    withdraw(chunk);
    return replica.isPresent() || source.isPresent();
  }

  synchronized void onSourcesLoaded() {
    areSourcesLoaded = true;
    stale.removeIf(chunk -> sources.apply(chunk).isEmpty());
  }

  /** Whether a chunk's source can never cover it again. */
  boolean isStale(ChunkId chunk) {
    return stale.contains(chunk);
  }

  private void onMoved(Source source) {
    synchronized (this) {
      if (sources
          .apply(source.chunk())
          .filter(current -> current.id() == source.id())
          .isPresent()) {
        stale.add(source.chunk());
      }
    }
    node.onDamage(source.chunk());
  }

  private void cover(Source source, PublishedReplica replica) {
    Row known = covered.get(source.chunk());
    if (known != null && known.source().id() == source.id()) {
      return;
    }
    withdraw(source.chunk());
    Row row =
        new Row(replica.info(), source, new IndexedReplica(node, source, () -> onMoved(source)));
    Domain domain = domains.computeIfAbsent(replica.info().domain(), name -> new Domain());
    domain.rows.put(replica.info().number(), row);
    domain.snapshot = null;
    covered.put(source.chunk(), row);
  }

  private void withdraw(ChunkId chunk) {
    Row row = covered.remove(chunk);
    if (row != null) {
      Domain domain = domains.get(row.info().domain());
      domain.rows.remove(row.info().number());
      domain.snapshot = null;
      if (domain.rows.isEmpty()) {
        domains.remove(row.info().domain());
      }
      row.entries().close();
    }
  }

  /** Returns the same object for as long as a domain's coverage is unchanged. */
  Snapshot of(DomainName name) {
    Domain domain = domains.get(name);
    if (domain == null || node.isDeleted(name)) {
      return Snapshot.EMPTY;
    }
    Snapshot known = domain.snapshot;
    return known != null ? known : snapshotOf(domain);
  }

  private synchronized Snapshot snapshotOf(Domain domain) {
    if (domain.snapshot == null) {
      domain.snapshot = new Snapshot(++version, domain.rows);
    }
    return domain.snapshot;
  }

  /** Applies a function to a domain's coverage, and ensures that it did not change meanwhile. */
  <T> T atomically(DomainName name, Function<Snapshot, T> function) {
    Snapshot before = of(name);
    T result = function.apply(before);
    if (before.equals(of(name))) {
      return result;
    }
    synchronized (this) {
      return function.apply(of(name));
    }
  }

  int coveredCount() {
    return covered.size();
  }

  int pendingCount() {
    return pending.size();
  }

  /** Withdraws all coverage, which closes the data files. */
  synchronized void clear() {
    covered.keySet().forEach(this::withdraw);
  }
}
