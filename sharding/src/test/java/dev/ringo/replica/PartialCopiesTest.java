package dev.ringo.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import org.junit.jupiter.api.Test;

final class PartialCopiesTest {

  private static final long SILENT = PartialCopies.SILENT.toNanos();

  private final PartialCopies copies = new PartialCopies(100);

  private static ChunkId chunk(int number) {
    return ChunkId.of(number, DomainName.of("d"));
  }

  @Test
  void onlyTheOldestCopyGrowsBeyondTheSharedLimit() {
    assertThat(copies.grow(chunk(0), 0, 60, 0)).isTrue();
    assertThat(copies.grow(chunk(1), 0, 60, 0)).isTrue();
    assertThat(copies.grow(chunk(2), 0, 60, 0)).isFalse();
    assertThat(copies.grow(chunk(1), 60, 60, 0)).isFalse();
    assertThat(copies.grow(chunk(0), 60, 500, 0)).isTrue();
    copies.remove(chunk(0));
    assertThat(copies.grow(chunk(1), 60, 500, 0)).isTrue();
    assertThat(copies.grow(chunk(2), 0, 60, 0)).isTrue();
  }

  @Test
  void aCopyWhoseOwnerIsSilentLosesItsPlace() {
    assertThat(copies.grow(chunk(0), 0, 500, 0)).isTrue();
    assertThat(copies.grow(chunk(1), 0, 500, SILENT - 1)).isFalse();
    assertThat(copies.grow(chunk(1), 0, 500, SILENT)).isTrue();
    assertThat(copies.grow(chunk(0), 500, 1, SILENT)).isFalse();
  }
}
