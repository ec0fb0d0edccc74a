package dev.ringo.metadata.image;

import java.util.Optional;
import java.util.List;

/**
 * A change of a member's image.
 *
 * @param records those that caused it; empty if a snapshot has replaced the image. That of a recovery may lack recent records
 */
public record MetadataDelta(MetadataImage before, MetadataImage after, Optional<List<MetadataRecord>> records) {}