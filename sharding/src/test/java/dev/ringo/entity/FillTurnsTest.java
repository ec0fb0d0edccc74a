package dev.ringo.entity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import org.junit.jupiter.api.Test;

final class FillTurnsTest {

  private static final long MOST = 100;
  private static final long STALLED = FillTurns.STALLED.toNanos();

  private final FillTurns turns = new FillTurns();

  private static ChunkId chunk(int number) {
    return ChunkId.of(number, DomainName.of("d"));
  }

  @Test
  void chunksAreFilledSideBySideAsFarAsTheirEntriesFit() {
    assertThat(turns.begin(chunk(0), 60, MOST, 0)).isTrue();
    assertThat(turns.begin(chunk(1), 60, MOST, 0)).isFalse();
    turns.advance(chunk(0), 60, 0);
    assertThat(turns.begin(chunk(2), 40, MOST, 0)).isTrue();
    turns.end(chunk(0));
    assertThat(turns.begin(chunk(1), 60, MOST, 0)).isTrue();
  }

  @Test
  void aChunkKeepsOthersWaitingOnlyWhileItAdvances() {
    assertThat(turns.begin(chunk(0), 500, MOST, 0)).isTrue();
    turns.advance(chunk(0), 500, STALLED - 1);
    assertThat(turns.begin(chunk(1), 500, MOST, STALLED)).isFalse();
    assertThat(turns.begin(chunk(1), 500, MOST, 2 * STALLED)).isTrue();
  }
}
