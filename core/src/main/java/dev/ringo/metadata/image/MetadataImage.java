package dev.ringo.metadata.image;

/**
 * The cluster's metadata at one offset of the log, after Kafka's class of the same name. Immutable.
 */
public record MetadataImage(ClusterImage cluster, TokensImage tokens) {
  public static final MetadataImage EMPTY =
      new MetadataImage(ClusterImage.EMPTY, TokensImage.EMPTY);

  public MetadataImage with(ClusterImage changed) {
    return new MetadataImage(changed, tokens);
  }

  public MetadataImage with(TokensImage changed) {
    return new MetadataImage(cluster, changed);
  }
}
