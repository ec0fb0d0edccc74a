package dev.ringo.retention;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ClockRuleTest {

  private static final long MINUTE = 60_000;
  private static final long DAY = 24 * 60 * MINUTE;
  private static final long YEAR = 365 * DAY;
  private static final ClockRule RULE = new ClockRule(5 * MINUTE);
  private static final ExpectedTime RUNNING = new ExpectedTime(0, 0, 0);
  private static final ExpectedTime RESTARTED = new ExpectedTime(0, 0, DAY);

  private static ExpectedTime update(long clock, ExpectedTime own, ExpectedTime... others) {
    return RULE.update(Optional.of(own), List.of(others), true, clock, MINUTE).orElseThrow();
  }

  private static boolean trusts(long clock, ExpectedTime own, ExpectedTime... others) {
    return RULE.isPlausible(update(clock, own, others), clock);
  }

  @Test
  void aJumpIsDistrustedUntilItIsCorrected() {
    for (long jump : new long[] {YEAR, -YEAR, 6 * MINUTE}) {
      assertThat(trusts(jump, RUNNING, RUNNING)).isFalse();
      assertThat(trusts(0, update(jump, RUNNING))).isTrue();
    }
  }

  @Test
  void smallStepsAddUpButDriftDoesNot() {
    assertThat(trusts(8 * MINUTE, update(4 * MINUTE, RUNNING))).isFalse();
    ExpectedTime expected = RUNNING;
    for (long clock = 0; clock < 10 * MINUTE; clock += 30) {
      expected = update(clock, expected);
    }
    assertThat(trusts(10 * MINUTE, expected)).isTrue();
  }

  @Test
  void downtimeIsLimitedAndAllowedOnlyOnce() {
    assertThat(trusts(DAY, RESTARTED)).isTrue();
    assertThat(trusts(2 * DAY, RESTARTED, RESTARTED)).isFalse();
    assertThat(trusts(DAY, update(MINUTE, RESTARTED))).isFalse();
  }

  @Test
  void nodesThatKeptRunningDecideForRestartedAndSuspendedOnes() {
    assertThat(trusts(DAY, RESTARTED, RUNNING)).isFalse();
    assertThat(trusts(YEAR, RESTARTED, RUNNING.plus(YEAR))).isTrue();
    assertThat(trusts(YEAR, RUNNING, RUNNING.plus(YEAR))).isTrue();
  }

  @Test
  void aNewNodeTrustsItsClockOnlyInANewCluster() {
    assertThat(RULE.update(Optional.empty(), List.of(RUNNING), true, YEAR, 0)).contains(RUNNING);
    assertThat(RULE.update(Optional.empty(), List.of(), false, YEAR, 0)).isEmpty();
    assertThat(RULE.update(Optional.empty(), List.of(), true, YEAR, 0))
        .contains(ExpectedTime.startingAt(YEAR));
  }

  @Test
  void anEmptyNodeThatStartedFirstDoesNotVouchForTheDowntimeOfOthers() {
    ExpectedTime empty = RULE.update(Optional.empty(), List.of(), true, YEAR, 0).orElseThrow();
    assertThat(trusts(YEAR, RESTARTED, empty)).isFalse();
    assertThat(trusts(YEAR, empty, RESTARTED)).isFalse();
  }

  @Test
  void aConfirmationOverridesEarlierExpectationsAndCoversNoLaterJump() {
    ExpectedTime confirmed = RULE.confirm(Optional.of(RUNNING), -YEAR);
    assertThat(trusts(-YEAR, RUNNING, confirmed)).isTrue();
    assertThat(trusts(0, RUNNING, confirmed)).isFalse();
  }

  @Test
  void lateRepliesDoNotMoveTheExpectationTowardsAWrongClock() {
    assertThat(update(-YEAR, RUNNING, RUNNING.plus(-100))).isEqualTo(RUNNING);
  }

  @Test
  void onlyDowntimeThatNoNodeMeasuredDelaysRemoval() {
    ExpectedTime alone = update(DAY, RESTARTED);
    assertThat(RULE.delayMillis(alone, DAY)).isEqualTo(DAY - 5 * MINUTE);
    assertThat(RULE.delayMillis(update(DAY, RESTARTED, alone), DAY)).isEqualTo(DAY - 5 * MINUTE);
    assertThat(RULE.delayMillis(update(DAY, alone, RUNNING.plus(DAY)), DAY)).isZero();
    assertThat(RULE.delayMillis(update(DAY, RESTARTED, RESTARTED.plus(DAY - MINUTE)), DAY))
        .isZero();
  }
}
