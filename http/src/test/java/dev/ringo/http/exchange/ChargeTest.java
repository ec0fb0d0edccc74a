package dev.ringo.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ChargeTest {

  private static final long MAX = 10 * Charge.IDLE_WATCH_BYTES;

  private final ByteBudget replies = new ByteBudget(MAX);
  private final Charge charge = Charge.ofWatch(replies, MAX);

  @Test
  void bytesInFlightAreChargedUntilConsumed() {
    assertThat(charge.add(Charge.IDLE_WATCH_BYTES)).isTrue();
    assertThat(replies.used()).isZero();
    assertThat(charge.add(100)).isTrue();
    assertThat(charge.add(100)).isTrue();
    assertThat(replies.used()).isEqualTo(200);
    assertThat(charge.add(2 * MAX)).isTrue();
    assertThat(replies.used()).isEqualTo(MAX - Charge.IDLE_WATCH_BYTES);
    charge.hold(0);
    assertThat(replies.used()).isZero();
  }

  @Test
  void bytesOverTheBudgetAreNotCharged() {
    replies.forceAcquire(MAX);
    assertThat(charge.add(Charge.IDLE_WATCH_BYTES)).isTrue();
    assertThat(charge.add(1)).isFalse();
    charge.close();
    assertThat(replies.used()).isEqualTo(MAX);
  }

  @Test
  void aTokenCannotTakeTheLastQuarterEvenByOverdrawing() {
    ByteBudget whole = new ByteBudget(100_000);
    Charge greedy = Charge.to(whole.shareOf("greedy", 0));
    Charge other = Charge.to(whole.shareOf("other", 0));

    assertThat(greedy.hold(75_000)).isTrue();
    assertThat(greedy.add(1)).isFalse();
    assertThat(greedy.overdraw(80_000)).isTrue();
    assertThat(other.hold(25_000)).isTrue();
    assertThat(other.add(1)).isFalse();

    greedy.close();
    assertThat(other.hold(75_000)).isTrue();
    assertThat(whole.used()).isEqualTo(75_000);
  }

  @Test
  void aTokenAtItsShareReclaimsOnlyItsOwnStalls() {
    ByteBudget whole = new ByteBudget(100_000, Duration.ZERO);
    List<String> reclaimed = new ArrayList<>();
    for (String token : List.of("other", "greedy")) {
      Charge stalled = Charge.to(whole.shareOf(token, 0));
      stalled.hold(20_000);
      stalled.reclaimable(() -> reclaimed.add(token)).begin();
    }

    assertThat(whole.shareOf("greedy", 0).makeRoom(60_000)).isTrue();
    assertThat(reclaimed).containsExactly("greedy");
  }

  @Test
  void nothingIsChargedAfterClose() {
    charge.hold(MAX);
    charge.close();
    charge.hold(MAX);
    assertThat(replies.used()).isZero();
  }
}
