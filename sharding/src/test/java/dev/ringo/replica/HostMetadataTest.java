package dev.ringo.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.metadata.image.ChunksImage;
import dev.ringo.metadata.image.ClusterRecord;
import dev.ringo.metadata.image.DiskState;
import dev.ringo.metadata.image.FormatVersion;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.image.StoreLocation;
import dev.ringo.metadata.image.VoterId;
import dev.ringo.metadata.image.VoterProgress;
import dev.ringo.replica.store.HostMetadata;
import dev.ringo.replication.ChunkState;
import dev.ringo.ring.ChunkId;
import java.util.List;
import org.junit.jupiter.api.Test;

final class HostMetadataTest {

  @Test
  void theRegistrationOfAnEarlierProcessRevealsNoState() {
    ChunkId chunk = ReplicaOnDisk.CHUNK.id();
    ChunkState state = FakeMetadata.active(ReplicaOnDisk.CHUNK, ReplicaOnDisk.EPOCH, List.of());
    MetadataImage image =
        new ClusterRecord.RegisterStore(
                ReplicaOnDisk.REPLICA.storeId(),
                new StoreLocation("host:1", 7, "host", "", false, FormatVersion.LATEST),
                new VoterProgress(new VoterId(1), 1, 0, 0),
                DiskState.synced(0),
                0)
            .applyTo(MetadataImage.EMPTY, 1)
            .orElseThrow()
            .with(ChunksImage.EMPTY.with(state));
    assertThat(HostMetadata.of(() -> image, null, null, 7).find(chunk)).contains(state);
    assertThat(HostMetadata.of(() -> image, null, null, 8).find(chunk)).isEmpty();
  }
}
