package dev.ringo.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.lookup.ValueSearch.Mode;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** One key with 2,000 entries of 10 bytes in each of three chunks. */
final class IndexScanTest {

  private static final long ENTRIES = 2_000;
  private static final ChunkRange ALL = ChunkRange.sealed(0, 2);

  private int reads;

  private NodeHits<Long> scan(Mode mode, int maxBytes, boolean areErased) {
    return IndexScan.run(
        new ValueSearch(mode, ALL, maxBytes),
        (chunk, index) ->
            LongStream.range(chunk * ENTRIES + index - 1, 3 * ENTRIES)
                .mapToObj(
                    i ->
                        new IndexScan.Hit<>(
                            i / ENTRIES, i % ENTRIES + 1, 10, () -> read(i, areErased)))
                .iterator());
  }

  private Optional<Long> read(long value, boolean isErased) {
    reads++;
    return isErased ? Optional.empty() : Optional.of(value);
  }

  @Test
  void anEntryThatDoesNotFitIsReportedWithItsSizeButNotRead() {
    assertThat(scan(Mode.ALL, 25, false))
        .isEqualTo(new NodeHits<>(List.of(new ChunkHits<>(0, List.of(0L, 1L), 3, 10)), 1));
    assertThat(reads).isEqualTo(2);
  }

  @Test
  void theFirstValueTakesOneRead() {
    assertThat(scan(Mode.FIRST, 25, false).chunks())
        .containsExactly(ChunkHits.complete(0, List.of(0L)));
    assertThat(reads).isEqualTo(1);
  }

  @Test
  void aChunkWithManyFilteredEntriesIsLeftToADirectRead() {
    assertThat(scan(Mode.ALL, 25, true))
        .isEqualTo(new NodeHits<>(List.of(ChunkHits.unreadable(0)), 1));
    assertThat(reads).isEqualTo(IndexScan.MAX_SKIPPED);
  }

  @Test
  void aBackwardSearchIsBoundedByTheSizeOfTheFilteredEntries() {
    NodeHits<Long> found =
        IndexScan.run(
            new ValueSearch(Mode.NEWEST, ChunkRange.sealed(0, 0), 128 * 1024),
            (chunk, index) ->
                LongStream.range(0, ENTRIES)
                    .mapToObj(
                        i -> new IndexScan.Hit<>(0, ENTRIES - i, 100_000, () -> read(i, true)))
                    .iterator());
    assertThat(reads).isLessThan(50);
    assertThat(found.chunks()).containsExactly(ChunkHits.unreadable(0));
  }
}
