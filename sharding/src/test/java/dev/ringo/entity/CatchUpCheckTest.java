package dev.ringo.entity;

import static dev.ringo.entity.ClosedReplicas.STORE;
import static dev.ringo.entity.ClosedReplicas.chunks;
import static dev.ringo.entity.ClosedReplicas.node;
import static dev.ringo.entity.ClosedReplicas.replica;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.entity.InventoryDiff.RemoteReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ReplicaSetAt;
import dev.ringo.ring.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class CatchUpCheckTest {

  private static final ChunkInfo CHUNK = chunks(1).toList().get(0);
  private static final ReplicaSetAt SET =
      replica(CHUNK, node(1), List.of(node(1), node(2)), 9).replicaSetAt();

  private final Map<NodeId, Long> stores = new HashMap<>(Map.of(node(1), STORE, node(2), STORE));
  private final List<CompletableFuture<ReplicaCensus>> requests = new ArrayList<>();
  private final CatchUpCheck check =
      new CatchUpCheck(
          chunk -> {
            requests.add(new CompletableFuture<>());
            return requests.get(requests.size() - 1);
          });

  private List<Boolean> poll() {
    List<Boolean> results = new ArrayList<>();
    check.poll(chunk -> results.add(true), chunk -> results.add(false));
    return results;
  }

  /** Starts a check, and answers it with the last indexes of the first nodes. */
  private void answer(boolean byAll, long... lasts) {
    check.request(CHUNK.id());
    poll();
    Map<NodeId, RemoteReplica> replicas = new HashMap<>();
    for (int i = 0; i < lasts.length; i++) {
      replicas.put(node(i + 1), new RemoteReplica(CHUNK, SET, lasts[i]));
    }
    requests.remove(0).complete(new ReplicaCensus(stores, replicas, byAll));
  }

  private boolean isReplicated(long... lasts) {
    answer(true, lasts);
    return poll().get(0);
  }

  @Test
  void aLaggingReplicaCountsUntilItHasCaughtUp() {
    assertThat(isReplicated(9, 5)).isFalse();
    assertThat(isReplicated(20, 8)).isFalse();
    assertThat(isReplicated(30, 29)).as("only entries in flight are missing").isTrue();
  }

  @Test
  void aTruncatedTailIsNotAwaited() {
    assertThat(isReplicated(9, 5)).isFalse();
    assertThat(isReplicated(6, 6)).isTrue();
  }

  @Test
  void aLostReplicaCountsWhileItsStoreIsAMember() {
    assertThat(isReplicated(9)).isFalse();
    stores.remove(node(2));
    assertThat(isReplicated(9)).isTrue();
  }

  @Test
  void missingAndOutdatedRepliesConfirmNothing() {
    answer(false);
    assertThat(poll()).containsExactly(false);
    answer(true, 9, 9);
    check.cancel(CHUNK.id());
    assertThat(poll()).isEmpty();
  }

  @Test
  void checksInFlightAreBounded() {
    chunks(10_000).forEach(chunk -> check.request(chunk.id()));
    poll();
    poll();
    assertThat(requests).hasSize(CatchUpCheck.PARALLELISM);
  }
}
