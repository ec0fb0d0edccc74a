package dev.ringo.metadata.image;

/**
 * The cluster's metadata at one offset of the log, after Kafka's class of the same name. Immutable.
 */
public record MetadataImage(
    ClusterImage cluster,
    TokensImage tokens,
    ErasuresImage erasures,
    DomainsImage domains,
    ChunksImage chunks) {
  public static final MetadataImage EMPTY =
      new MetadataImage(
          ClusterImage.EMPTY,
          TokensImage.EMPTY,
          ErasuresImage.EMPTY,
          DomainsImage.EMPTY,
          ChunksImage.EMPTY);

  public MetadataImage with(ClusterImage changed) {
    return new MetadataImage(changed, tokens, erasures, domains, chunks);
  }

  public MetadataImage with(TokensImage changed) {
    return new MetadataImage(cluster, changed, erasures, domains, chunks);
  }

  public MetadataImage with(ErasuresImage changed) {
    return new MetadataImage(cluster, tokens, changed, domains, chunks);
  }

  public MetadataImage with(DomainsImage changed) {
    return new MetadataImage(cluster, tokens, erasures, changed, chunks);
  }

  public MetadataImage with(ChunksImage changed) {
    return new MetadataImage(cluster, tokens, erasures, domains, changed);
  }
}
