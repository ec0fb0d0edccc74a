package dev.ringo.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.replication.ConditionCheck.Verdict;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ConditionCheckTest {

  private final ConditionCheck check = new ConditionCheck(3, 10);

  private Verdict afterReadUpTo(long index, int key) {
    return check.check(key, new PutCondition(3, index, true), index);
  }

  @Test
  void onlyALaterEntryOfTheSameKeyConflictsAndTheReplyAwaitsItsCommit() {
    check.onAppended(0, 11);

    assertThat(afterReadUpTo(10, 0)).isEqualTo(new Verdict(PutStatus.CONFLICT, 11));
    assertThat(afterReadUpTo(10, 1).status()).isEqualTo(PutStatus.STORED);
    assertThat(afterReadUpTo(11, 0).status()).isEqualTo(PutStatus.STORED);
  }

  @Test
  void entriesWhoseKeysAreUnknownOrEvictedConflictWithAllKeys() {
    assertThat(afterReadUpTo(9, 0)).isEqualTo(new Verdict(PutStatus.CONFLICT, 10));
    int last = 10 + 3 * ConditionCheck.GENERATION_KEYS;
    IntStream.rangeClosed(11, last).forEach(index -> check.onAppended(index, index));

    assertThat(IntStream.rangeClosed(11, last).mapToObj(i -> afterReadUpTo(i - 1, i).status()))
        .allMatch(PutStatus.CONFLICT::equals);
    long horizon = (long) last - ConditionCheck.GENERATION_KEYS;
    assertThat(afterReadUpTo(horizon - 1, 0).status()).isEqualTo(PutStatus.CONFLICT);
    assertThat(afterReadUpTo(horizon, 0).status()).isEqualTo(PutStatus.STORED);
  }

  @Test
  void aStaleOwnerDoesNotTellARetryThatItLost() {
    PutCondition found = new PutCondition(3, 12, false);

    assertThat(check.check(0, found, 11).status()).isEqualTo(PutStatus.UNAVAILABLE);
    assertThat(check.check(0, found, 12).status()).isEqualTo(PutStatus.CONFLICT);
  }
}
