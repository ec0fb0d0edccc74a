package dev.ringo.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replica.ReplicaHost.DropReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.Granted;
import dev.ringo.replication.Protocol.ReplicaGone;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaSet;
import dev.ringo.replication.ReplicaSetAt;
import dev.ringo.replication.Survey;
import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Dropping many replicas on disk concurrently, as after the deletion of a large domain. */
@Tag("system")
final class DroppedReplicasTest extends ReplicaOnDisk {

  private static final Epoch LATER = new Epoch(5, 1);

  private ChunkInfo chunk = CHUNK;
  private volatile boolean haveEnded;

  /** The ledger's stash is small, and Akka drops the overflow. */
  @Override
  public Map<String, String> settings() {
    return Map.of("akka.persistence.typed.stash-capacity", "5");
  }

  @Override
  public ChunkInfo chunk() {
    return chunk;
  }

  @Override
  public boolean isRetired(ChunkInfo any) {
    return haveEnded;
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

  /** Otherwise the memory of a node would grow with every chunk that it ever had. */
  @Test
  void theyAreForgottenWhenTheirChunksAreRetired() {
    List<ChunkInfo> chunks = create(2);
    // The first replica moves away, and the domain expires later.
    host.tell(new DropReplica(REPLICA, chunks.get(0).id(), EPOCH));
    chunk = chunks.get(0);
    awaitPromise(EPOCH);
    haveEnded = true;
    host.tell(new DropReplica(REPLICA, chunks.get(1).id(), EPOCH));
    for (ChunkInfo each : chunks) {
      chunk = each;
      awaitPromise(Epoch.NONE);
    }

    restart();
    awaitPromise(Epoch.NONE);
    // A held key may bring the chunk back, with its old replica set.
    assertThat(claim(REPLICA, LATER).reply()).isInstanceOf(ReplicaGone.class);
    Claim claim =
        new Claim(
            new ReplicaId(NODE, 1, 2),
            LATER,
            chunk,
            ReplicaSetAt.first(EPOCH, new ReplicaSet(List.of(REPLICA))));
    assertThat(claim(claim).reply()).isInstanceOf(Granted.class);
  }

  /** Waits until the node has no replica of the chunk, and remembers this promise. */
  private void awaitPromise(Epoch promised) {
    Awaitility.await()
        .atMost(LIMIT)
        .until(
            () -> {
              Survey.Answer answer = ask(Optional.empty());
              return answer.found().isEmpty() && answer.promised().equals(promised);
            });
  }
}
