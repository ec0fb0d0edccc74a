package dev.ringo.metadata;

import dev.ringo.metadata.image.DomainImage;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;

/**
 * A domain or table in the catalog.
 *
 * @param nrepl the stored encoding of the {@link #replicationFactor()}
 * @param creation the creation id, see {@link ChunkInfo}
 * @param chunks number of its chunks or partitions, which only grows
 * @param bucket whether the S3 API has created or changed it
 */
public record CatalogEntry(
    DomainName domain,
    int nrepl,
    boolean keycache,
    boolean noindex,
    long creation,
    long chunks,
    boolean table,
    boolean bucket) {

  CatalogEntry withReplicas(int count) {
    return new CatalogEntry(
        domain, ChunkInfo.nreplOf(count), keycache, noindex, creation, chunks, table, bucket);
  }

  /** Returns the name to use in requests. */
  public DomainName visibleName() {
    return domain.baseName();
  }

  static CatalogEntry of(DomainImage domain) {
    ChunkInfo info = domain.first();
    return new CatalogEntry(
        info.domain(),
        info.nrepl(),
        info.keycache(),
        info.noindex(),
        info.creation(),
        domain.chunks(),
        info.isTable(),
        domain.policy().marksBucket());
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
}
