package dev.ringo.entity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replica.store.StorageLimit;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class IndexBudgetTest {

  private static final long MB = 1_000_000;
  private static final ChunkId LARGE = ChunkId.of(0, DomainName.of("large"));
  private static final ChunkId SMALL = ChunkId.of(0, DomainName.of("small"));
  private static final ChunkId TINY = ChunkId.of(0, DomainName.of("tiny"));
  private static final Map<ChunkId, Long> INDEXES =
      Map.of(LARGE, 5 * MB, SMALL, 2 * MB, TINY, IndexBudget.MIN_BYTES - 1);

  private final List<ChunkId> sealed = new ArrayList<>();
  private final IndexBudget budget = new IndexBudget(sealed::add);

  @Test
  void onlyTheLargestChunkIsSealedAndOnlyOnce() {
    assertThat(budget.enforce(INDEXES, 7 * MB, 0)).isZero();
    assertThat(budget.enforce(INDEXES, 6 * MB, 1)).isEqualTo(5 * MB);
    assertThat(budget.enforce(INDEXES, MB, 2)).isEqualTo(5 * MB);
    assertThat(budget.enforce(Map.of(SMALL, 2 * MB), 6 * MB, 3)).isZero();
    assertThat(sealed).containsExactly(LARGE);
  }

  @Test
  void aChunkThatCannotBeSealedIsPassedOver() {
    budget.enforce(INDEXES, MB, 0);
    assertThat(budget.enforce(INDEXES, MB, IndexBudget.SEAL_TIMEOUT.toNanos())).isEqualTo(2 * MB);
    assertThat(sealed).containsExactly(LARGE, SMALL);
  }

  @Test
  void aNodeThatTablesHaveFilledSealsNoTinyChunks() {
    budget.enforce(INDEXES, -10 * MB, 0);
    assertThat(sealed).containsExactly(LARGE, SMALL);
  }

  @Test
  void putsAndActivationsWaitOnlyForMemoryThatWillBeFreed() {
    StorageLimit limit = new StorageLimit(10 * MB, true);
    long entries = 3 * limit.maxEntries() / 10;
    limit.add(6 * MB);
    assertThat(limit.mayLoadIndex(entries, entries)).isFalse();
    limit.setSealingBytes(4 * MB);
    assertThat(limit.awaitsSeals()).isFalse();
    assertThat(limit.mayLoadIndex(1, 0)).isTrue();
    assertThat(limit.mayLoadIndex(entries, 0)).isFalse();
    limit.add(5 * MB);
    assertThat(limit.awaitsSeals()).isTrue();
    limit.setSealingBytes(0);
    assertThat(limit.awaitsSeals()).isFalse();
    assertThat(limit.mayLoadIndex(entries, 0)).isTrue();
  }
}
