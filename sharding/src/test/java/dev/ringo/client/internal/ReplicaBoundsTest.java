package dev.ringo.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.TimeSpan;
import dev.ringo.model.ScanCursor;
import dev.ringo.replica.ReplicaBounds.End;
import dev.ringo.replica.ReplicaBounds.Ends;
import dev.ringo.replica.ReplicaBounds.TimeQuery;
import dev.ringo.replica.ReplicaBounds.TimeReply;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaId;
import dev.ringo.request.scan.DomainEnds;
import dev.ringo.request.scan.TimeSeek;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a client concludes from the time spans and the ends that nodes report. */
final class ReplicaBoundsTest {
  private static final DomainName DOMAIN = DomainName.of("d");
  private static final ChunkId CHUNK = ChunkId.of(0, DOMAIN);
  private static final int NODES = 5;
  private static final List<ReplicaId> REPLICAS =
      Stream.generate(() -> new ReplicaId(NodeId.random(), 1, 0)).limit(3).toList();

  /** Chunk N has the second N, and three replicas. */
  private static CompletionStage<Optional<TimeReply>> reply(
      int node, TimeQuery query, long unknown) {
    NavigableMap<Long, Long> replicas = new TreeMap<>();
    LongStream.range(0, query.to())
        .filter(chunk -> (chunk + node) % NODES < 3)
        .forEach(chunk -> replicas.put(chunk, chunk));
    return CompletableFuture.completedFuture(
        Optional.of(
            query.answer(
                replicas,
                chunk ->
                    Optional.of(new TimeSpan(chunk, chunk + 1)).filter(any -> chunk != unknown))));
  }

  /** Seeks with the replies of all nodes but one. */
  private static CompletableFuture<Long> seek(
      TimeQuery query, long unknown, CompletionStage<Optional<TimeReply>> paused) {
    List<CompletionStage<Optional<TimeReply>>> replies = new ArrayList<>(List.of(paused));
    IntStream.range(1, NODES).forEach(node -> replies.add(reply(node, query, unknown)));
    return TimeSeek.firstToRead(query, replies).toCompletableFuture();
  }

  @ParameterizedTest
  @ValueSource(longs = {10, 10_000})
  void oneRoundFindsTheChunkEvenIfANodeIsPaused(long chunks) {
    TimeQuery query = new TimeQuery(DOMAIN, new TimeSpan(chunks - 2, chunks - 1), 1, chunks);

    assertThat(seek(query, -1, new CompletableFuture<>())).isCompletedWithValue(chunks - 2);
  }

  @Test
  void aChunkThatNoNodeRulesOutIsRead() {
    CompletableFuture<Optional<TimeReply>> paused = new CompletableFuture<>();
    CompletableFuture<Long> first =
        seek(new TimeQuery(DOMAIN, new TimeSpan(8, 9), 1, 10), 4, paused);

    assertThat(first).isNotDone();
    paused.complete(Optional.empty());
    assertThat(first).isCompletedWithValue(4L);
  }

  private static LogPosition at(long index) {
    return new LogPosition(new Epoch(1, 1), index);
  }

  private static End end(int replica, long last, boolean isUsable) {
    return new End(CHUNK, REPLICAS.get(replica), at(last), isUsable, true);
  }

  /** Replicas 0 and 1 are in sync, and one node does not reply. */
  private static Map<ChunkId, ScanCursor> agreed(End... ends) {
    ChunkState state =
        new ChunkState(
            new ChunkInfo(DOMAIN, 0, 2, false, false, 1),
            new Epoch(1, 1),
            1,
            ChunkState.Status.ACTIVE,
            REPLICAS.subList(0, 2),
            REPLICAS.subList(2, 3),
            at(5),
            false);
    return DomainEnds.agreed(
        List.of(state), List.of(Optional.of(new Ends(List.of(ends))), Optional.empty()));
  }

  @Test
  void anEndNeedsEqualOpenLogsInAllInSyncReplicas() {
    assertThat(agreed(end(0, 7, true), end(1, 7, true), end(2, 6, true)))
        .isEqualTo(Map.of(CHUNK, ScanCursor.of(0, 8, at(7).epoch())));
    assertThat(agreed(end(0, 7, true), end(2, 7, true))).isEmpty();
    assertThat(agreed(end(0, 7, true), end(1, 8, true))).isEmpty();
    assertThat(agreed(end(0, 4, true), end(1, 4, true))).isEmpty();
    assertThat(agreed(end(0, 7, false), end(1, 7, false))).isEmpty();
  }
}
