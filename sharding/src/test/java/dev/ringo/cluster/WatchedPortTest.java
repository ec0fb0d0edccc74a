package dev.ringo.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class WatchedPortTest {

  private static final Duration INTERVAL = Duration.ofMillis(20);
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final WatchedPort port =
      new WatchedPort(new DeathSettings(true, 3, INTERVAL, Duration.ofMillis(500), 9));

  private void connectAndEnd(Duration connected) {
    port.reached();
    port.ended(connected);
  }

  @Test
  void itTakesAllAttemptsInARow() {
    connectAndEnd(SECOND);
    assertThat(port.refused()).isEqualTo(INTERVAL);
    port.refused();
    assertThat(port.isDead()).isFalse();
    port.refused();
    assertThat(port.isDead()).isTrue();
  }

  @Test
  void anAttemptThatSucceedsBeginsTheCountAnew() {
    connectAndEnd(SECOND);
    port.refused();
    port.refused();
    connectAndEnd(SECOND);
    port.refused();
    port.refused();
    assertThat(port.isDead()).isFalse();
    port.refused();
    assertThat(port.isDead()).isTrue();
  }

  @Test
  void anAttemptWithoutAnAnswerIsNoRefusal() {
    connectAndEnd(SECOND);
    port.refused();
    port.refused();
    assertThat(port.provedNothing()).isEqualTo(INTERVAL);
    port.refused();
    port.refused();
    assertThat(port.isDead()).isFalse();
    port.refused();
    assertThat(port.isDead()).isTrue();
  }

  @Test
  void aHostThatNeverAnswersAgainIsTriedOnceASecond() {
    connectAndEnd(SECOND);
    for (int i = 0; i < 5; i++) {
      assertThat(port.provedNothing()).isLessThan(SECOND);
    }
    assertThat(port.provedNothing()).isEqualTo(SECOND);
  }

  @Test
  void onlyTheConnectionAfterOneThatEndedIsReplaced() {
    assertThat(port.waitLimit()).isZero();
    connectAndEnd(SECOND);
    assertThat(port.waitLimit()).isPositive();
    port.lasted();
    assertThat(port.waitLimit()).isZero();
  }

  @Test
  void aPortThatWasNeverReachedProvesNothing() {
    for (int i = 0; i < 10; i++) {
      assertThat(port.refused()).isEqualTo(SECOND);
    }
    assertThat(port.isDead()).isFalse();
  }

  @Test
  void aPortThatEndsAllConnectionsIsTriedLessAndLessOften() {
    Duration last = Duration.ZERO;
    for (int i = 0; i < 5; i++) {
      port.reached();
      Duration pause = port.ended(Duration.ofMillis(1));
      assertThat(pause).isGreaterThan(last).isLessThanOrEqualTo(SECOND);
      last = pause;
    }
    port.reached();
    assertThat(port.ended(SECOND)).isZero();
  }
}
