package dev.ringo.metadata.image;

import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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

  /** Returns the user-visible names of the domains that the records may have changed. */
  public Stream<DomainName> namesInRecords() {
    return records.stream().flatMap(List::stream).flatMap(this::namesIn);
  }

  /** A chunk's record can add the chunk to its domain. */
  private Stream<DomainName> namesIn(MetadataRecord record) {
    if (record instanceof ChunkRecord changed) {
      return after.chunks().find(changed.chunk()).stream()
          .map(it -> it.info().domain().baseName())
          .filter(name -> !before.domains().holderOf(name).equals(after.domains().holderOf(name)));
    }
    return record instanceof DomainRecord changed
        ? Stream.of(changed.domain().baseName())
        : Stream.empty();
  }
}
