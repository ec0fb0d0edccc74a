package dev.ringo.metadata.host;

import dev.ringo.metadata.log.MetadataSnapshot;
import dev.ringo.metadata.log.QuorumStatus;
import dev.ringo.ring.StoreId;
import java.util.List;
import java.util.Optional;

/**
 * What a member knows of the metadata log at one time; see {@link
 * dev.ringo.metadata.log.MetadataReplica}.
 *
 * @param isNew whether the member has never had a log
 */
public record LogState(
    MetadataSnapshot snapshot,
    Optional<QuorumStatus> status,
    boolean isNew,
    boolean isInMinority,
    List<StoreId> heardStores,
    List<String> peersWithoutLog) {
  static final LogState INITIAL =
      new LogState(MetadataSnapshot.NONE, Optional.empty(), true, false, List.of(), List.of());
}
