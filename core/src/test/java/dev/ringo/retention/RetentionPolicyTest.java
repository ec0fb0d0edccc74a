package dev.ringo.retention;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class RetentionPolicyTest {

  private static final byte[] KEY = "k".getBytes(StandardCharsets.UTF_8);
  private final Instant soon = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 1000);

  private static RetentionPolicy policy(PolicyChange... changes) {
    return RetentionPolicy.NONE.with(List.of(changes));
  }

  @Test
  void theLastChangeWinsButAComplianceLockCannotBeShortened() {
    RetentionPolicy policy =
        policy(
            PolicyChange.retentionTime(Duration.ofDays(9)),
            PolicyChange.lock(soon),
            PolicyChange.complianceLock(soon));
    assertThat(policy.retentionTime()).contains(Duration.ofDays(9));
    RetentionPolicy later = policy.with(List.of(PolicyChange.retentionTime(Duration.ZERO)));
    assertThat(later.retentionTime()).isEmpty();

    List<PolicyChange> shorter = List.of(PolicyChange.complianceLock(soon.minusSeconds(1)));
    assertThat(policy.check(shorter)).isEqualTo(Decision.LOCKED);

    assertThat(policy.with(List.of(PolicyChange.lock(Instant.EPOCH))).lockEnd()).isEqualTo(soon);
    assertThat(policy(PolicyChange.lock(Instant.EPOCH)).lockEnd()).isEqualTo(Instant.EPOCH);
  }

  @Test
  void anExpiredChunkStaysWhileItHasAHeldKey() {
    RetentionPolicy policy = RetentionPolicy.NONE;
    for (long chunk = 0; chunk < 4; chunk++) {
      policy = policy.with(expire(chunk, chunk == 1));
    }
    assertThat(policy.first()).isEqualTo(4);
    assertThat(policy.live(0, 7)).containsExactly(1L, 4L, 5L, 6L);
    assertThat(policy.live(2, 7)).containsExactly(4L, 5L, 6L);

    RetentionPolicy released = policy.with(expire(1, false));
    assertThat(released.live(0, 5)).containsExactly(4L);
    assertThat(released.with(expire(1, true))).isEqualTo(released);
  }

  private static List<PolicyChange> expire(long chunk, boolean isRetained) {
    return List.of(new PolicyChange.Expire(chunk, isRetained, Optional.empty()));
  }

  @Test
  void heldKeysAreBinaryAndLimitedInSize() {
    byte[] bytes = {0, -1, ' ', 'x'};
    RetentionPolicy policy = policy(PolicyChange.hold(bytes, true), PolicyChange.hold(KEY, true));
    assertThat(policy.holds(bytes)).isTrue();
    assertThat(policy.holds()).containsExactly(bytes, KEY);
    assertThat(policy.with(List.of(PolicyChange.hold(KEY, false))).holds()).containsExactly(bytes);
    assertThat(policy.check(List.of(PolicyChange.hold(new byte[65_536], true))))
        .isEqualTo(Decision.TOO_MANY_HOLDS);
  }

  @Test
  void aReleaseMakesRoomForAnotherHold() {
    RetentionPolicy full = policy(PolicyChange.hold(new byte[65_535], true));
    PolicyChange hold = PolicyChange.hold(KEY, true);
    assertThat(full.check(List.of(hold))).isEqualTo(Decision.TOO_MANY_HOLDS);
    assertThat(full.check(List.of(PolicyChange.hold(new byte[65_535], false), hold)))
        .isEqualTo(Decision.DONE);
  }
}
