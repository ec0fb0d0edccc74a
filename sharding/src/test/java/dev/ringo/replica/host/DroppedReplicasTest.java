package dev.ringo.replica.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replica.ReplicaOnDisk;
import dev.ringo.replica.host.ReplicaHost.DropReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.Protocol.Granted;
import dev.ringo.replication.Protocol.ReplicaGone;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Dropping many replicas on disk concurrently, as after the deletion of a large domain. */
@Tag("system")
final class DroppedReplicasTest extends ReplicaOnDisk {

  private static final Epoch LATER = new Epoch(5, 1);

  private ChunkInfo chunk = CHUNK;

  @Override
  public ChunkInfo chunk() {
    return chunk;
  }

  private List<ChunkInfo> create(int replicas) {
    List<ChunkInfo> chunks =
        IntStream.range(0, replicas)
            .mapToObj(number -> new ChunkInfo(DomainName.of("many"), number, 2, false, false, 1))
            .toList();
    for (ChunkInfo each : chunks) {
      chunk = each;
      assertThat(claim(REPLICA, EPOCH).reply()).isInstanceOf(Granted.class);
    }
    return chunks;
  }

  @Test
  void allAreDeletedAndCanBeReplaced() {
    List<ChunkInfo> chunks = create(50);
    chunks.forEach(each -> host.tell(new DropReplica(REPLICA, each.id(), EPOCH)));

    for (ChunkInfo each : chunks) {
      chunk = each;
      assertThat(claim(new ReplicaId(NODE, 1, 2), LATER).reply()).isInstanceOf(Granted.class);
      assertThat(claim(REPLICA, LATER).reply()).isInstanceOf(ReplicaGone.class);
    }
  }
}
