package dev.ringo.metadata.image;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.metadata.image.DiskState.Writes;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.StoreId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the state of a store's disk means for a chunk whose only replica it has. */
final class StoreHistoryTest {

  private static final StoreId STORE = new StoreId(NodeId.random(), 1);
  private static final ChunkInfo CHUNK = new ChunkInfo(DomainName.of("d"), 0, 0, false, false, 7);
  private static final Epoch EPOCH = new Epoch(1, 1);
  private static final ChunkState SERVING =
      new ChunkState(
          CHUNK,
          EPOCH,
          1,
          ChunkState.Status.ACTIVE,
          List.of(new ReplicaId(STORE.node(), STORE.store(), 0)),
          List.of(),
          new LogPosition(EPOCH, 1),
          false);

  private MetadataImage image = MetadataImage.EMPTY.with(ChunksImage.EMPTY.with(SERVING));
  private long offset = 10;

  private void apply(ClusterRecord record) {
    image = record.applyTo(image, ++offset).orElseThrow();
  }

  private ChunkState register(long uid, DiskState disk) {
    apply(
        new ClusterRecord.RegisterStore(
            STORE,
            new StoreLocation("host:1", uid, "host", "", false, FormatVersion.LATEST),
            new VoterProgress(new VoterId(1), uid, 0, 0),
            disk,
            offset));
    return image.chunks().find(CHUNK.id()).orElseThrow();
  }

  private static DiskState disk(long checkpoint, Writes writes) {
    return new DiskState(Optional.of(checkpoint), writes, Optional.empty());
  }

  @Test
  void aRetiredStoreReturnsInSync() {
    register(1, DiskState.synced(5));
    apply(new ClusterRecord.RetireStore(1, DiskFailure.STALLED));
    register(2, DiskState.failed(DiskFailure.STALLED));
    assertThat(image.cluster().retired()).hasSize(1);

    assertThat(register(3, DiskState.synced(5))).isEqualTo(SERVING);
    assertThat(image.cluster().retired()).isEmpty();
  }

  @Test
  void anOlderDirectoryNeedsAnOperatorEvenAfterARetirementAndWithoutFsync() {
    register(1, DiskState.synced(5));
    register(2, DiskState.failed(DiskFailure.MISSING));

    ChunkState chunk = register(3, disk(4, Writes.POSSIBLY_LOST));

    assertThat(chunk.inSync()).isEmpty();
    assertThat(chunk.status()).isEqualTo(ChunkState.Status.ACTIVE);
  }

  @Test
  void aRebootWithoutFsyncIsAcceptedOnce() {
    register(1, disk(5, Writes.UNSYNCED));
    assertThat(register(2, disk(5, Writes.UNSYNCED))).isEqualTo(SERVING);

    ChunkState chunk = register(3, disk(5, Writes.POSSIBLY_LOST));

    assertThat(chunk.status()).isEqualTo(ChunkState.Status.UNCLEAN);
    assertThat(register(3, disk(5, Writes.POSSIBLY_LOST))).isEqualTo(chunk);
  }

  @Test
  void aFailedDiskLosesUnsyncedWrites() {
    register(1, disk(5, Writes.UNSYNCED));
    apply(new ClusterRecord.RetireStore(1, DiskFailure.IO_ERROR));

    assertThat(register(2, disk(5, Writes.UNSYNCED)).inSync()).isEmpty();
  }
}
