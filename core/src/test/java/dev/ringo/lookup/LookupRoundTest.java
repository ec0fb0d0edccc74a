package dev.ringo.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.codec.BinaryCodec;
import dev.ringo.ring.NodeId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Five nodes, with each chunk on a random three of them. */
final class LookupRoundTest {

  private static final int CHUNKS = 10_000;
  private static final ChunkSet LIVE = ChunkSet.of(LongStream.range(0, CHUNKS));
  private static final ChunkRange ALL = ChunkRange.sealed(0, CHUNKS - 1);
  private static final List<NodeId> NODES =
      IntStream.rangeClosed(1, 5).mapToObj(i -> NodeId.parse("%032x".formatted(i))).toList();
  private static final Candidates CANDIDATES =
      new Candidates(Optional.of(NODES.get(0)), NODES.subList(1, 5), List.of());

  private final CoverageCache cache = new CoverageCache();
  private final Map<NodeId, Coverage> coverages = new HashMap<>();

  @BeforeEach
  void learnCoverages() {
    NODES.forEach(node -> coverages.put(node, new Coverage(1, new BitSet())));
    Random random = new Random(1);
    List<NodeId> shuffled = new ArrayList<>(NODES);
    for (int chunk = 0; chunk < CHUNKS; chunk++) {
      Collections.shuffle(shuffled, random);
      for (NodeId node : shuffled.subList(0, 3)) {
        coverages.get(node).chunks().set(chunk);
      }
    }
    assertThat(run(round(ALL), List.of())).isEqualTo(NODES);
  }

  private LookupRound<String> round(ChunkRange range) {
    return new LookupRound<>(cache, LIVE, range, CANDIDATES);
  }

  /** Answers for all nodes except the silent ones, and returns those that were asked. */
  private List<NodeId> run(LookupRound<String> round, List<NodeId> silent) {
    List<NodeId> asked = new ArrayList<>();
    for (List<NodeId> next = round.advance(); !next.isEmpty(); next = round.advance()) {
      asked.addAll(next);
      next.stream()
          .filter(node -> !silent.contains(node))
          .forEach(node -> round.onReply(node, coverages.get(node), ""));
      next.forEach(round::onOverdue);
    }
    return asked;
  }

  private static long uncovered(LookupRound<String> round) {
    return round.outcome().orElseThrow().assignment().uncovered().within(ALL).count();
  }

  @Test
  void theFewestNodesAreAskedInTurnAndAssignmentsAreReused() {
    List<NodeId> asked = new ArrayList<>();
    Set<ChunkAssignment> assignments = new HashSet<>();
    for (int get = 0; get < 100; get++) {
      LookupRound<String> round = round(ALL);
      asked.addAll(run(round, List.of()));
      assertThat(uncovered(round)).isZero();
      assignments.add(round.outcome().orElseThrow().assignment());
    }
    assertThat(NODES)
        .map(node -> Collections.frequency(asked, node))
        .containsExactly(100, 50, 50, 50, 50);
    assertThat(assignments).hasSize(4);
  }

  @Test
  void oneChunkNeedsOneNode() {
    assertThat(run(round(ChunkRange.sealed(77, 77)), List.of())).hasSize(1);
  }

  @Test
  void silentNodesAreReplacedByTheOthers() {
    LookupRound<String> round = round(ALL);
    run(round, NODES.subList(0, 2));
    assertThat(uncovered(round)).isZero();
  }

  @Test
  void theOnlyNodesWithManyChunksAreAwaitedUntilTheyFail() {
    LookupRound<String> round = round(ALL);
    run(round, NODES.subList(0, 3));
    assertThat(round.outcome()).isEmpty();

    NODES.forEach(round::onFailure);
    assertThat(round.advance()).isEmpty();
    assertThat(uncovered(round)).isBetween(900L, 1_100L);
  }

  @Test
  void aSlowNodeIsAskedOnlyIfTheOthersDoNotSuffice() {
    Candidates nodes = new Candidates(Optional.empty(), NODES.subList(0, 3), NODES.subList(3, 5));
    assertThat(run(new LookupRound<>(cache, LIVE, ALL, nodes), List.of())).hasSize(3);
    assertThat(run(new LookupRound<>(cache, LIVE, ALL, nodes), NODES.subList(0, 1))).hasSize(5);
  }

  @Test
  void aReplyThatCoversLessThanTheCacheSaidLeadsToOtherNodes() {
    coverages.put(NODES.get(0), new Coverage(2, new BitSet()));
    LookupRound<String> round = round(ALL);
    assertThat(run(round, List.of())).hasSize(5);
    assertThat(uncovered(round)).isZero();
  }

  @Test
  void eachLiveChunkIsUncoveredOrAssignedToExactlyOneReply() {
    coverages.keySet().retainAll(NODES.subList(0, 2));
    ChunkSet live = ChunkSet.of(LongStream.range(0, CHUNKS).filter(chunk -> chunk % 7 > 0));
    ChunkAssignment assignment = new ChunkAssignment(live, coverages);
    for (long chunk : LongStream.range(0, CHUNKS).toArray()) {
      List<NodeId> sources =
          NODES.stream().filter(node -> assignment.isAssigned(chunk, node)).toList();
      assertThat(sources).allMatch(node -> coverages.get(node).contains(chunk));
      assertThat(sources.size() + (assignment.uncovered().contains(chunk) ? 1 : 0))
          .isEqualTo(chunk % 7 > 0 ? 1 : 0);
    }
  }

  @Test
  void aCoverageTakesOneBitPerChunkAndIsSentOnlyToACallerWithAnotherVersion() {
    BitSet chunks = new BitSet();
    new Random(1).ints(500_000, 9_000_000, 10_000_000).forEach(chunks::set);
    Coverage coverage = new Coverage(5, chunks);
    BinaryCodec<Coverage.Update> codec = BinaryCodec.of(Coverage.Update.class);

    byte[] full = codec.encode(coverage.updateFrom(4));
    assertThat(full.length).isLessThan(126_000);
    assertThat(codec.read(full).applyTo(Coverage.UNKNOWN).orElseThrow().chunks()).isEqualTo(chunks);
    assertThat(codec.encode(coverage.updateFrom(5))).hasSize(9);
    assertThat(coverage.updateFrom(5).applyTo(Coverage.UNKNOWN)).isEmpty();
  }

  @Test
  void aLateRoundAsksTheOthersAndEndsWithTheFirstRepliesThatCoverIt() {
    LookupRound<String> round = round(ALL);
    List<NodeId> planned = round.advance();
    round.onLate();
    List<NodeId> others = round.advance();
    assertThat(others).hasSize(2).doesNotContainAnyElementsOf(planned);
    others.forEach(node -> round.onReply(node, coverages.get(node), ""));
    assertThat(round.advance()).isEmpty();
    assertThat(round.outcome()).isEmpty();

    round.onReply(planned.get(0), coverages.get(planned.get(0)), "");
    assertThat(round.advance()).isEmpty();
    assertThat(uncovered(round)).isZero();
  }
}
