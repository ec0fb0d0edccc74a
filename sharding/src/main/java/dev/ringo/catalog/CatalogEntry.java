package dev.ringo.catalog;

import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * A domain or table in the catalog.
 *
 * @param nrepl the stored encoding of the {@link #replicationFactor()}
 * @param creation the creation id, see {@link ChunkInfo}
 * @param chunks number of its chunks or partitions, which only grows
 * @param alias in a listing, the name under which it is available if an earlier domain or table has
 *     regained its name
 */
public record CatalogEntry(
    DomainName domain,
    int nrepl,
    boolean keycache,
    boolean noindex,
    long creation,
    long chunks,
    boolean table,
    Optional<DomainName> alias) {

  private static final Comparator<CatalogEntry> BY_KIND_AND_CREATION =
      Comparator.comparing(CatalogEntry::table)
          .thenComparingLong(CatalogEntry::creation)
          .thenComparingInt(CatalogEntry::nrepl)
          .thenComparing(CatalogEntry::keycache)
          .thenComparing(CatalogEntry::noindex);

  public CatalogEntry(
      DomainName domain,
      int nrepl,
      boolean keycache,
      boolean noindex,
      long creation,
      long chunks,
      boolean table) {
    this(domain, nrepl, keycache, noindex, creation, chunks, table, Optional.empty());
  }

  CatalogEntry withAlias(DomainName name) {
    return new CatalogEntry(
        domain, nrepl, keycache, noindex, creation, chunks, table, Optional.of(name));
  }

  CatalogEntry withReplicas(int count) {
    return new CatalogEntry(
        domain, ChunkInfo.nreplOf(count), keycache, noindex, creation, chunks, table, alias);
  }

  /** Returns the name to use in requests. */
  public DomainName visibleName() {
    return alias.orElseGet(domain::baseName);
  }

  static CatalogEntry of(ChunkInfo info, long chunks) {
    return new CatalogEntry(
        info.domain(),
        info.nrepl(),
        info.keycache(),
        info.noindex(),
        info.creation(),
        chunks,
        info.isTable());
  }

  /**
   * Returns the total number of replicas of each chunk, or {@link ChunkInfo#ALL}. This is the
   * current count in a {@linkplain Catalog#list listing}, and otherwise the count at creation.
   */
  public int replicationFactor() {
    return firstChunk().replicationFactor();
  }

  public ChunkInfo firstChunk() {
    int partitions = table ? Math.toIntExact(chunks) : 0;
    return new ChunkInfo(domain, 0, nrepl, keycache, noindex, creation, partitions);
  }

  /** Returns the chunk or partition with an id. Hashes the name once for each chunk. */
  public Optional<ChunkInfo> find(ChunkId id) {
    return LongStream.range(0, chunks)
        .mapToObj(firstChunk()::at)
        .filter(chunk -> chunk.id().equals(id))
        .findFirst();
  }

  ChunkId chunk(long number) {
    return firstChunk().at(number).id();
  }

  /**
   * Merges two entries with the same name, which both sides of a network partition may have
   * created. Commutative. The lower creation id wins, and a domain wins over a table. A domain gets
   * the higher chunk count; a table keeps the partition count it was created with.
   */
  CatalogEntry merge(CatalogEntry other) {
    CatalogEntry first = BY_KIND_AND_CREATION.compare(this, other) <= 0 ? this : other;
    long max = table || other.table ? first.chunks : Math.max(chunks, other.chunks);
    return first.chunks == max
        ? first
        : new CatalogEntry(
            domain, first.nrepl, first.keycache, first.noindex, first.creation, max, first.table);
  }
}
