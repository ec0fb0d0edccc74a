package dev.ringo.client.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.client.internal.CompletenessCheck.Checked;
import dev.ringo.ring.DomainName;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CompletenessCheckTest {

  private List<String> unmerged = List.of();
  private int topology;
  private long now;
  private int questions;
  private int reads;

  private final CompletenessCheck check =
      new CompletenessCheck(
          (domain, timeout) -> {
            questions++;
            return completedFuture(unmerged);
          },
          () -> topology,
          () -> now);

  private Checked<Integer> read(boolean isFlagged) {
    return check
        .read(DomainName.of("d"), now, () -> completedFuture(++reads), result -> isFlagged)
        .toCompletableFuture()
        .join();
  }

  @Test
  void aReadStaysFlaggedIfItsTailIsResolvedBetweenTwoPages() {
    ChunkRead.Values prefix = new ChunkRead.Values(List.of(), 5, 9, 2, true);
    assertThat(prefix.with(new ChunkRead.Values(List.of(), 0, 9, 2, false)))
        .isEqualTo(new ChunkRead.Values(List.of(), 0, 9, 2, true));
  }

  @Test
  void anOrdinaryReadAsksNobody() {
    assertThat(read(false)).isEqualTo(new Checked<>(1, List.of()));
    assertThat(questions).isZero();
  }

  @Test
  void onlyAReadThatBeganAfterTheVerdictIsComplete() {
    assertThat(read(true)).isEqualTo(new Checked<>(2, List.of()));
    assertThat(read(true)).isEqualTo(new Checked<>(3, List.of()));
    assertThat(questions).isOne();
  }

  @Test
  void aVerdictEndsWithTimeOrAChangeOfTheNodes() {
    read(true);
    unmerged = List.of("lost");
    topology++;
    assertThat(read(true).nodes()).containsExactly("lost");

    unmerged = List.of();
    now += CompletenessCheck.MAX_AGE.toNanos();
    assertThat(read(true).nodes()).isEmpty();
  }
}
