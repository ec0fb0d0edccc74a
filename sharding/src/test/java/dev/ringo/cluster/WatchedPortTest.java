package dev.ringo.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class WatchedPortTest {

  private static final Duration INTERVAL = Duration.ofMillis(20);
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final WatchedPort port =
      new WatchedPort(new FailureDetectionSettings(true, 3, INTERVAL, Duration.ofMillis(500), 9));

  private void connectAndClose(Duration connected) {
    port.onConnected();
    port.onClosed(connected);
  }

  @Test
  void aProofRequiresConsecutiveRefusals() {
    connectAndClose(SECOND);
    assertThat(port.onRefused()).isEqualTo(INTERVAL);
    port.onRefused();
    assertThat(port.isDead()).isFalse();
    port.onRefused();
    assertThat(port.isDead()).isTrue();
  }

  @Test
  void aSuccessfulAttemptResetsTheCount() {
    connectAndClose(SECOND);
    port.onRefused();
    port.onRefused();
    connectAndClose(SECOND);
    port.onRefused();
    port.onRefused();
    assertThat(port.isDead()).isFalse();
    port.onRefused();
    assertThat(port.isDead()).isTrue();
  }

  @Test
  void aTimeoutIsNotARefusal() {
    connectAndClose(SECOND);
    port.onRefused();
    port.onRefused();
    assertThat(port.onInconclusive()).isEqualTo(INTERVAL);
    port.onRefused();
    port.onRefused();
    assertThat(port.isDead()).isFalse();
    port.onRefused();
    assertThat(port.isDead()).isTrue();
  }

  @Test
  void aHostThatNeverAnswersAgainIsTriedOnceASecond() {
    connectAndClose(SECOND);
    for (int i = 0; i < 5; i++) {
      assertThat(port.onInconclusive()).isLessThan(SECOND);
    }
    assertThat(port.onInconclusive()).isEqualTo(SECOND);
  }

  @Test
  void onlyTheConnectionAfterADisconnectIsReplaced() {
    assertThat(port.waitLimit()).isZero();
    connectAndClose(SECOND);
    assertThat(port.waitLimit()).isPositive();
    port.onStillOpen();
    assertThat(port.waitLimit()).isZero();
  }

  @Test
  void aPortThatWasNeverReachedProvesNothing() {
    for (int i = 0; i < 10; i++) {
      assertThat(port.onRefused()).isEqualTo(SECOND);
    }
    assertThat(port.isDead()).isFalse();
  }

  @Test
  void repeatedDisconnectsIncreaseTheBackoff() {
    Duration last = Duration.ZERO;
    for (int i = 0; i < 5; i++) {
      port.onConnected();
      Duration pause = port.onClosed(Duration.ofMillis(1));
      assertThat(pause).isGreaterThan(last).isLessThanOrEqualTo(SECOND);
      last = pause;
    }
    port.onConnected();
    assertThat(port.onClosed(SECOND)).isZero();
  }
}
