package dev.ringo.metadata.image;

import java.util.List;
import java.util.Optional;

/**
 * A change of a member's image.
 *
 * @param records those that caused it; empty if a snapshot has replaced the image. That of a
 *     recovery may lack recent records
 */
public record MetadataDelta(
    MetadataImage before, MetadataImage after, Optional<List<MetadataRecord>> records) {
  /** Whether a store or its process may have changed. */
  public boolean changesMembers() {
    return records.isEmpty() || before.cluster().version() != after.cluster().version();
  }
}
