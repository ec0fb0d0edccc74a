package dev.ringo.metadata.image;

import java.util.Optional;

/** A change of the metadata. Every member applies the same records in the same order. */
public sealed interface MetadataRecord
    permits ClusterRecord, DomainRecord, ChunkRecord, TokenRecord, ErasureRecord {
  /**
   * Returns the image after this record, or empty if the image forbids it. Deterministic, and never
   * throws.
   */
  Optional<MetadataImage> applyTo(MetadataImage image, long offset);

  /**
   * Whether it ends a legal hold. The key may then be erased, so its name must leave the log's
   * files.
   */
  default boolean releasesKey() {
    return false;
  }
}
