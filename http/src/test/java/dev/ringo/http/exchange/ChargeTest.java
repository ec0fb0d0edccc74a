package dev.ringo.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;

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
  void nothingIsChargedAfterClose() {
    charge.hold(MAX);
    charge.close();
    charge.hold(MAX);
    assertThat(replies.used()).isZero();
  }
}
