package dev.ringo.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ArrivalTimesTest {

  private static final long SPACING = ArrivalTimes.SPACING.toNanos();

  /** The index that the ids of the entries yield. */
  private static final long BY_IDS = 40;

  private final ArrivalTimes arrivals = new ArrivalTimes();

  @Test
  void anEntryThatArrivedSinceIsNeverLeftOut() {
    for (int i = 0; i < 10_000; i++) {
      arrivals.recordArrival(i + 1, i * SPACING / 7);
    }
    for (int i = 9_900; i < 10_000; i++) {
      assertThat(arrivals.firstSince(i * SPACING / 7, BY_IDS)).isBetween(i - 7L, i + 1L);
    }
    assertThat(arrivals.firstSince(10_000 * SPACING / 7, BY_IDS)).isGreaterThan(10_000);
  }

  /** Idempotency keys may count for days, and the ids of a writer whose clock is slow look old. */
  @Test
  void anEntryThatArrivedLongAgoIsNotLeftOut() {
    for (int i = 0; i < 10_000; i++) {
      arrivals.recordArrival(i + 1, i * SPACING / 7);
    }
    for (int i = 0; i < 10_000; i++) {
      assertThat(arrivals.firstSince(i * SPACING / 7, Long.MAX_VALUE))
          .isBetween(i - 7L - (10_000 - i) / 7, i + 1L);
    }
  }

  @Test
  void idsDateEntriesFromBeforeTheProcessStarted() {
    assertThat(arrivals.firstSince(0, BY_IDS)).isEqualTo(BY_IDS);
    arrivals.recordArrival(100, 10);
    assertThat(arrivals.firstSince(0, BY_IDS)).isEqualTo(BY_IDS);
    assertThat(arrivals.firstSince(0, 200)).isEqualTo(100);
    assertThat(arrivals.firstSince(11, BY_IDS)).isGreaterThan(100);
  }

  @Test
  void anIndexThatWasTruncatedAndIsGivenAgainIsNew() {
    arrivals.recordArrival(1, 0);
    arrivals.recordArrival(100, SPACING);
    arrivals.recordArrival(50, 2 * SPACING);
    assertThat(arrivals.firstSince(SPACING + 1, BY_IDS)).isEqualTo(1);
    assertThat(arrivals.firstSince(2 * SPACING + 1, BY_IDS)).isGreaterThan(50);
  }
}
