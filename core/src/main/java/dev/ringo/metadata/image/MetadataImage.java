package dev.ringo.metadata.image;

/**
 * The cluster's metadata at one offset of the log, after Kafka's class of the same name. Immutable.
 *
 * @param formatVersion see {@link FormatVersion}
 */
public record MetadataImage(
    int formatVersion,
    ClusterImage cluster,
    TokensImage tokens,
    ErasuresImage erasures,
    DomainsImage domains,
    ChunksImage chunks) {
  public static final MetadataImage EMPTY =
      new MetadataImage(
          FormatVersion.FIRST,
          ClusterImage.EMPTY,
          TokensImage.EMPTY,
          ErasuresImage.EMPTY,
          DomainsImage.EMPTY,
          ChunksImage.EMPTY);

  /** Estimates the encoded size in bytes. */
  public long bytes() {
    long erased = erasures.domains().values().stream().mapToLong(it -> it.erasures().size()).sum();
    return chunks.bytes()
        + 128L * domains.byName().size()
        + 32 * (domains.deletions().size() + erased);
  }

  public MetadataImage with(ClusterImage changed) {
    return new MetadataImage(formatVersion, changed, tokens, erasures, domains, chunks);
  }

  public MetadataImage with(TokensImage changed) {
    return new MetadataImage(formatVersion, cluster, changed, erasures, domains, chunks);
  }

  public MetadataImage with(ErasuresImage changed) {
    return new MetadataImage(formatVersion, cluster, tokens, changed, domains, chunks);
  }

  public MetadataImage with(DomainsImage changed) {
    return new MetadataImage(formatVersion, cluster, tokens, erasures, changed, chunks);
  }

  public MetadataImage with(ChunksImage changed) {
    return new MetadataImage(formatVersion, cluster, tokens, erasures, domains, changed);
  }

  MetadataImage withFormatVersion(int raised) {
    return new MetadataImage(raised, cluster, tokens, erasures, domains, chunks);
  }
}
