package dev.ringo.entity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.entity.EarlierIdempotencyKeys.Handover;
import dev.ringo.entity.EarlierIdempotencyKeys.Load;
import dev.ringo.entity.EarlierIdempotencyKeys.Sealed;
import dev.ringo.format.EntryId;
import dev.ringo.format.IdempotencyKey;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.DeduplicationWindow;
import dev.ringo.replication.IdempotencyKeyIndex;
import dev.ringo.replication.SealedIdempotencyKeys;
import dev.ringo.ring.DomainName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The loads of one node of five, in a domain that has one idempotency key in each chunk. */
final class EarlierIdempotencyKeysTest {
  private static final ChunkInfo FIRST = new ChunkInfo(DomainName.of("d"), 0, 2, false, false, 1);

  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<Long> reads = new ArrayList<>();
  private final long now = DeduplicationWindowLoader.elapsedSeconds();
  private final EarlierIdempotencyKeys node =
      new EarlierIdempotencyKeys(this::read, 660, tasks::add);
  private long unavailable = -1;

  private CompletionStage<Optional<Sealed>> read(ChunkInfo chunk, Handover handover, int failures) {
    reads.add(chunk.number());
    IdempotencyKeyIndex keys = new IdempotencyKeyIndex();
    keys.add(keyOf(chunk.number()), entryOf(chunk.number()), now, now);
    return CompletableFuture.completedStage(
        Optional.of(new Sealed(keys, true)).filter(any -> chunk.number() != unavailable));
  }

  private static IdempotencyKey keyOf(long chunk) {
    return new IdempotencyKey(chunk, 1);
  }

  private static DeduplicationWindow.Known entryOf(long chunk) {
    return new DeduplicationWindow.Known(new EntryId(chunk), 7, 2);
  }

  private Load before(long chunk, Handover handover) {
    Load load = node.before(FIRST.at(chunk), handover);
    for (int i = 0; i < 1_000 && !tasks.isEmpty(); i++) {
      tasks.remove().run();
    }
    return load;
  }

  private static int count(Optional<List<IdempotencyKeyIndex>> keys) {
    return keys.orElseThrow().stream().mapToInt(IdempotencyKeyIndex::size).sum();
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 10_000})
  void aNewOwnerReadsOnlyNewChunksAndProbesFewIndexes(int chunks) {
    for (int chunk = 5; chunk < chunks; chunk += 5) {
      before(chunk, Handover.NONE);
    }
    reads.clear();

    List<IdempotencyKeyIndex> keys = before(chunks, Handover.NONE).keys().orElseThrow();

    assertThat(reads).hasSize(5);
    assertThat(keys).hasSizeLessThan(15);
    for (long chunk = 0; chunk < chunks; chunk++) {
      IdempotencyKey key = keyOf(chunk);
      assertThat(keys.stream().flatMap(index -> index.find(key, 7).stream()))
          .containsExactly(entryOf(chunk));
    }
  }

  @Test
  void chunksWithoutKeysAreNeverRead() {
    assertThat(before(10_000, new Handover(false, List.of(), 0)).keys()).contains(List.of());
    assertThat(count(before(10_001, Handover.NONE).keys())).isOne();
    assertThat(reads).containsExactly(10_000L);
  }

  @Test
  void aLaterLoadIsIncompleteWhileAnEarlierOneIs() {
    unavailable = 2;
    before(5, Handover.NONE);
    Load later = before(10, Handover.NONE);
    assertThat(later.keys()).isEmpty();
    assertThat(count(later.partialIfStalled())).isEqualTo(7);

    unavailable = -1;
    assertThat(count(before(10, Handover.NONE).keys())).isEqualTo(10);
  }

  @Test
  void expiredKeysAreNotPassedOn() {
    SealedIdempotencyKeys keys =
        new SealedIdempotencyKeys(before(5, Handover.NONE).keys().orElseThrow());

    assertThat(keys.plus(new IdempotencyKeyIndex(), 660, now + 660)).isEqualTo(keys);
    assertThat(keys.plus(new IdempotencyKeyIndex(), 660, now + 661).indexes()).isEmpty();
  }
}
