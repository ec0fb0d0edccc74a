package dev.ringo.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.ReconcileQueue.Need;
import dev.ringo.replication.ReconcileQueue.Role;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ReconcileQueueTest {

  private static final int WINDOW = 8;
  private static final int MOVES = 2;
  private static final long SECOND = 1_000_000_000;

  private final ReconcileQueue queue =
      new ReconcileQueue(new ReconcileQueue.Limits(WINDOW, MOVES, 1000));

  private static Need repair(int survivors) {
    return new Need(survivors, Role.PRIMARY, false, 0);
  }

  private List<ChunkId> offer(String domain, int count, Need need) {
    List<ChunkId> chunks =
        IntStream.range(0, count).mapToObj(i -> ChunkId.of(i, DomainName.of(domain))).toList();
    chunks.forEach(chunk -> queue.offer(chunk, need, 0));
    return chunks;
  }

  @Test
  void eachCompletionAdmitsTheMostEndangeredChunk() {
    List<ChunkId> two = offer("two", 5000, repair(2));
    List<ChunkId> one = offer("one", 5000, repair(1));
    List<ChunkId> order = new ArrayList<>(queue.poll(0));
    for (int done = 0; done < order.size(); done++) {
      assertThat(order).hasSize(Math.min(10_000, done + WINDOW));
      queue.remove(order.get(done), 0);
      order.addAll(queue.poll(0));
    }
    assertThat(order).isEqualTo(Stream.concat(one.stream(), two.stream()).toList());
    assertThat(queue.nextDue()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void aHandoverWaitsOnlyForLoneReplicas() {
    offer("large", 100, new Need(2, Role.PRIMARY, false, ReconcileQueue.LARGE_BYTES));
    offer("small", 100, repair(2));
    List<ChunkId> lone =
        offer("lone", 3, new Need(1, Role.PRIMARY, false, ReconcileQueue.LARGE_BYTES));
    List<ChunkId> leaving = offer("leaving", 100, new Need(3, Role.PRIMARY, true, 0, true));
    assertThat(queue.poll(0)).doesNotContainAnyElementsOf(leaving);
    queue.running().forEach(chunk -> queue.remove(chunk, 0));
    assertThat(queue.poll(0))
        .hasSize(WINDOW)
        .contains(lone.get(2))
        .filteredOn(leaving::contains)
        .hasSize(MOVES);
  }

  @Test
  void aChunkThatLosesAnotherReplicaOvertakesTheOthers() {
    List<ChunkId> chunks = offer("d", 100, repair(2));
    queue.remove(queue.poll(0).get(0), 0);
    queue.offer(chunks.get(99), repair(1), 0);
    assertThat(queue.poll(0)).containsExactly(chunks.get(99));
  }

  @Test
  void stuckChunksYieldTheirSlotsAndAreRetriedInAShareOfTheWindow() {
    List<ChunkId> stuck = offer("stuck", WINDOW, repair(1));
    List<ChunkId> others = offer("others", 100, repair(2));
    assertThat(queue.poll(0)).isEqualTo(stuck);
    assertThat(queue.poll(ReconcileQueue.MIN_LEASE - 1)).isEqualTo(stuck);
    assertThat(queue.poll(ReconcileQueue.MIN_LEASE)).isEqualTo(others.subList(0, WINDOW));
    queue.running().forEach(chunk -> queue.remove(chunk, ReconcileQueue.MIN_LEASE));
    assertThat(queue.poll(60 * SECOND)).hasSize(WINDOW).filteredOn(stuck::contains).hasSize(2);
  }

  @Test
  void theReportsOfAStuckChunkBackOffUntilItChanges() {
    List<ChunkId> stuck = offer("stuck", 1, repair(1));
    for (int second = 0; second <= 10; second++) {
      assertThat(queue.poll(second * SECOND)).isEqualTo(stuck);
    }
    long now = 0;
    for (int report = 0; report < 100; report++) {
      now = queue.nextDue();
      assertThat(queue.poll(now)).isEqualTo(stuck);
    }
    assertThat(queue.nextDue() - now).isEqualTo(30 * SECOND);

    queue.resetReports(stuck.get(0), now);
    for (int second = 0; second <= 10; second++) {
      assertThat(queue.poll(now + second * SECOND)).isEqualTo(stuck);
    }
  }

  @Test
  void aLargeChunkKeepsItsSlotForTheTimeOfItsCopy() {
    offer("d", 100, new Need(2, Role.PRIMARY, false, 10_000));
    List<ChunkId> first = queue.poll(0);
    assertThat(queue.poll(80 * SECOND)).isEqualTo(first);
    assertThat(queue.poll(90 * SECOND)).hasSize(WINDOW).doesNotContainAnyElementsOf(first);
  }

  @Test
  void ownersDoNotPileUpWhenCopiesAreSlowerThanExpected() {
    offer("d", 2000, repair(2));
    Set<ChunkId> working = new LinkedHashSet<>();
    for (int second = 1; second <= 3000; second++) {
      working.addAll(queue.poll(second * SECOND));
      assertThat(working).hasSizeLessThanOrEqualTo(3 * WINDOW);
      if (second % 3 == 0) {
        ChunkId done = working.iterator().next();
        working.remove(done);
        queue.remove(done, second * SECOND);
      }
    }
  }

  @Test
  void largeRepairsTakeTurnsAndDelayOnlyMoves() {
    offer("moves", 1, new Need(3, Role.PRIMARY, true, 0));
    List<ChunkId> large =
        offer("large", 100, new Need(2, Role.PRIMARY, false, ReconcileQueue.LARGE_BYTES));
    assertThat(queue.poll(0)).isEqualTo(large.subList(0, 2));
    queue.remove(large.get(0), 0);
    assertThat(queue.poll(0)).containsExactly(large.get(2));
    assertThat(queue.poll(3600 * SECOND)).as("stuck ones yield").isEqualTo(large.subList(3, 5));

    assertThat(queue.poll(7200 * SECOND))
        .as("a retry gets one slot")
        .containsExactly(large.get(1), large.get(5));

    List<ChunkId> small = offer("small", WINDOW - 2, repair(2));
    assertThat(queue.poll(7200 * SECOND)).isEqualTo(small);
  }

  @Test
  void movesLeaveSlotsForRepairs() {
    offer("moves", 100, new Need(3, Role.PRIMARY, true, 0));
    assertThat(queue.poll(0)).hasSize(MOVES);
    List<ChunkId> repairs = offer("repairs", WINDOW - MOVES, repair(2));
    assertThat(queue.poll(0)).isEqualTo(repairs);
  }

  @Test
  void aBackupReportsOnlyAfterThePrimarysHeadStart() {
    List<ChunkId> chunks = offer("d", 1, new Need(2, Role.BACKUP, false, 0));
    assertThat(queue.poll(ReconcileQueue.BACKUP_DELAY - 1)).isEmpty();
    assertThat(queue.poll(queue.nextDue())).isEqualTo(chunks);
  }
}
