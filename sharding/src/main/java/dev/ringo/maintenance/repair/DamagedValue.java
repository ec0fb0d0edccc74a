package dev.ringo.maintenance.repair;

import dev.ringo.format.EntryScan;
import dev.ringo.format.file.MetadataCodec;
import dev.ringo.objects.ObjectEntry;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import java.util.Optional;

/**
 * A live value that no reachable replica can provide.
 *
 * @param domain its visible name
 * @param version the id by which a deletion names it; empty for a part of a multipart upload
 */
public record DamagedValue(DomainName domain, byte[] key, Optional<String> version) {
  /** Describes an entry, given its head. */
  static DamagedValue of(ChunkInfo chunk, EntryScan head) {
    ObjectEntry entry =
        new ObjectEntry(head.frame().id(), chunk.number(), 0, MetadataCodec.fromEntry(head));
    return new DamagedValue(
        chunk.domain().baseName(),
        head.frame().key(),
        Optional.of(entry)
            .filter(it -> it.kind().isVersion())
            .map(it -> new ObjectVersion(it).id().toString()));
  }
}
