package dev.ringo.entity;

import static dev.ringo.entity.ClosedReplicas.STORE;
import static dev.ringo.entity.ClosedReplicas.chunks;
import static dev.ringo.entity.ClosedReplicas.node;
import static dev.ringo.entity.ClosedReplicas.replica;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replica.PublishedReplica;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class InventoryDiffTest {

  private static final List<NodeId> BOTH = List.of(node(1), node(2));

  private final NavigableMap<ChunkId, PublishedReplica> ours = inventory(node(1));
  private final NavigableMap<ChunkId, PublishedReplica> theirs = inventory(node(2));
  private int requests;

  private static NavigableMap<ChunkId, PublishedReplica> inventory(NodeId node) {
    NavigableMap<ChunkId, PublishedReplica> replicas = new TreeMap<>();
    chunks(10_000).forEach(chunk -> replicas.put(chunk.id(), replica(chunk, node, BOTH, 9)));
    return replicas;
  }

  private static Collection<PublishedReplica> tail(
      NavigableMap<ChunkId, PublishedReplica> replicas, Optional<ChunkId> after) {
    return after.map(chunk -> replicas.tailMap(chunk, false)).orElse(replicas).values();
  }

  private List<ChunkId> differences() {
    List<ChunkId> found = new ArrayList<>();
    Optional<ChunkId> after = Optional.empty();
    do {
      requests++;
      InventoryDiff.Page page = InventoryDiff.page(node(1), STORE, after, tail(ours, after));
      InventoryDiff.Differences reply = InventoryDiff.compare(page, tail(theirs, after));
      reply.replicas().forEach(replica -> found.add(replica.info().id()));
      after = reply.continueAfter();
    } while (after.isPresent());
    return found;
  }

  @Test
  void tenThousandEqualReplicasTakeThreeRequests() {
    assertThat(differences()).isEmpty();
    assertThat(requests).isEqualTo(3);
  }

  @Test
  void longerAndLostReplicasAreFoundAtTheEdgesOfPages() {
    List<ChunkId> ids = List.copyOf(ours.keySet());
    int edge = InventoryDiff.MAX_FINGERPRINTS;
    List<ChunkId> expected = new ArrayList<>(ids.subList(edge - 1, edge + 600));
    expected.forEach(id -> theirs.put(id, replica(ours.get(id).info(), node(2), BOTH, 10)));
    expected.add(ours.pollLastEntry().getKey());
    assertThat(differences()).isEqualTo(expected);
  }

  @Test
  void replicasThatDoNotConcernTheRequesterAreNotListed() {
    ChunkInfo chunk = ours.pollFirstEntry().getValue().info();
    theirs.put(chunk.id(), replica(chunk, node(2), List.of(node(2), node(3)), 9));
    assertThat(differences()).isEmpty();
  }

  @Test
  void aListedStoreIsBehindIfItsReplicaIsShorterOrWasNeverCreated() {
    ChunkInfo chunk = chunks(1).toList().get(0);
    List<NodeId> members = List.of(node(1), node(2));
    PublishedReplica complete = replica(chunk, node(2), members, 9);
    PublishedReplica shorter = replica(chunk, node(2), members, 8);
    var other = new InventoryDiff.RemoteReplica(chunk, complete.replicaSetAt(), 9);
    assertThat(other.isAheadOf(Optional.of(complete), node(2), STORE)).isFalse();
    assertThat(other.isAheadOf(Optional.of(shorter), node(2), STORE)).isTrue();
    assertThat(other.isAheadOf(Optional.empty(), node(2), STORE)).isTrue();
    assertThat(other.isAheadOf(Optional.empty(), node(3), STORE)).isFalse();
  }

  @Test
  void aProbeReturnsOnlyItsChunk() {
    for (ChunkId chunk : theirs.keySet()) {
      InventoryDiff.Page probe = InventoryDiff.probe(node(3), chunk);
      assertThat(InventoryDiff.compare(probe, tail(theirs, probe.after())).replicas())
          .extracting(replica -> replica.info().id())
          .containsExactly(chunk);
    }
  }
}
