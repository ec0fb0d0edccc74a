package dev.ringo.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class WatchedPortTest {

  private static final Duration INTERVAL = Duration.ofMillis(20);
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final WatchedPort port =
      new WatchedPort(new FailureDetectionSettings(true, 3, INTERVAL, Duration.ofMillis(500), 9));

  private void connectAndEnd(Duration connected) {
    port.onConnected();
    port.onClosed(connected);
  }

  @Test
  void itTakesAllAttemptsInARow() {
    connectAndEnd(SECOND);
    assertThat(port.onRefused()).isEqualTo(INTERVAL);
    port.onRefused();
    assertThat(port.isDead()).isFalse();
    port.onRefused();
    assertThat(port.isDead()).isTrue();
  }

  @Test
  void anAttemptThatSucceedsBeginsTheCountAgain() {
    connectAndEnd(SECOND);
    port.onRefused();
    port.onRefused();
    connectAndEnd(SECOND);
    port.onRefused();
    port.onRefused();
    assertThat(port.isDead()).isFalse();
    port.onRefused();
    assertThat(port.isDead()).isTrue();
  }

  @Test
  void anAttemptWithoutAnAnswerIsNoRefusal() {
    connectAndEnd(SECOND);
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
    connectAndEnd(SECOND);
    for (int i = 0; i < 5; i++) {
      assertThat(port.onInconclusive()).isLessThan(SECOND);
    }
    assertThat(port.onInconclusive()).isEqualTo(SECOND);
  }

  @Test
  void onlyTheConnectionAfterOneThatEndedIsReplaced() {
    assertThat(port.waitLimit()).isZero();
    connectAndEnd(SECOND);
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
  void aPortThatEndsAllConnectionsIsTriedLessAndLessOften() {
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
