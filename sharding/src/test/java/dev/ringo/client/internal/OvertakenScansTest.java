package dev.ringo.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.model.Scan;
import dev.ringo.model.ScanCursor;
import dev.ringo.request.scan.Scans;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.RetentionPolicy;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class OvertakenScansTest {

  private RetentionPolicy policy = RetentionPolicy.NONE;
  private RetentionPolicy atStart = RetentionPolicy.NONE;

  private void expire(long chunk, boolean isHeld) {
    policy = policy.with(List.of(new PolicyChange.Expire(chunk, isHeld, Optional.empty())));
  }

  private boolean isOvertaken(long chunk, long index) {
    Scan scan = new Scan(new ScanCursor(chunk, index), Optional.empty(), Optional.empty(), atStart);
    return Scans.isOvertaken(scan, policy);
  }

  @Test
  void onlyAReaderBeforeTheLastExpiredEntryIsOvertaken() {

    policy = policy.with(List.of(new PolicyChange.Expire(0, false, Optional.of(5L))));
    assertThat(isOvertaken(0, 1)).isFalse();
    assertThat(isOvertaken(0, 4)).isTrue();
    assertThat(isOvertaken(0, 5)).isFalse();

    // Without a recorded end, every position in the chunk counts.
    expire(1, false);
    assertThat(isOvertaken(0, 5)).isTrue();
    assertThat(isOvertaken(1, 99)).isTrue();
    assertThat(isOvertaken(2, 1)).isFalse();
  }

  @Test
  void betweenHeldChunksOnlyWhatExpiredDuringTheScanIsAGap() {
    expire(0, true);
    expire(1, false);
    expire(2, true);
    assertThat(isOvertaken(1, 1)).isTrue();

    atStart = policy;
    assertThat(isOvertaken(1, 1)).isFalse();

    expire(2, false);
    assertThat(isOvertaken(1, 1)).isTrue();
  }
}
