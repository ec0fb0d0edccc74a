package dev.ringo.maintenance.repair;

import dev.ringo.storage.log.Damage;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;

/**
 * The order in which the damaged places of a copy are repaired. A round tries each place once,
 * entries before gaps. After a round with failures, the copy pauses for 1, 2, 4 ... 60 seconds. It
 * also pauses after many failures in a row, to give other copies a turn, and then continues where
 * it stopped. Pure; one thread.
 */
final class MendingRound {

  private static final Duration SOON = Duration.ofSeconds(1);
  private static final Duration LATER = Duration.ofMinutes(1);
  private static final int MOST_IN_A_ROW = 100;

  /** The last places that were tried in this round. */
  private long entry;

  private long gap;

  private int failures;
  private int inARow;
  private boolean isGapMended;

  /** The pause after the previous round. */
  private Duration pause = Duration.ZERO;

  private long restsUntil;
  private boolean rests;

  /** Whether the copy pauses at a time of {@link System#nanoTime}. */
  boolean rests(long nanos) {
    rests &= restsUntil - nanos > 0;
    return rests;
  }

  /** Returns the next damaged entry; empty if only gaps are left in this round. */
  Optional<Long> nextEntry(Damage damage, long last) {
    Optional<Long> next = damage.entryAfter(entry).filter(index -> index <= last);
    next.ifPresent(index -> entry = index);
    return next;
  }

  Optional<Damage.Gap> nextGap(Damage damage, long last) {
    Optional<Damage.Gap> next =
        damage.gaps().stream()
            .filter(found -> found.first() > gap && found.last() <= last)
            .min(Comparator.comparingLong(Damage.Gap::first));
    next.ifPresent(found -> gap = found.first());
    return next;
  }

  void mended(boolean wasGap) {
    inARow = 0;
    isGapMended |= wasGap;
  }

  void failed(long nanos) {
    failures++;
    if (++inARow >= MOST_IN_A_ROW) {
      inARow = 0;
      rest(SOON, nanos);
    }
  }

  int failures() {
    return failures;
  }

  /** Returns the pause before this round. */
  Duration pause() {
    return pause;
  }

  /** Ends a round in which all places were tried; returns whether the copy must be reloaded. */
  boolean end(long nanos) {
    boolean needsReload = isGapMended;
    if (failures > 0) {
      Duration longer = pause.isZero() ? SOON : pause.multipliedBy(2);
      pause = longer.compareTo(LATER) < 0 ? longer : LATER;
      rest(pause, nanos);
    } else {
      pause = Duration.ZERO;
      rest(SOON, nanos);
    }
    entry = 0;
    gap = 0;
    failures = 0;
    inARow = 0;
    isGapMended = false;
    return needsReload;
  }

  private void rest(Duration time, long nanos) {
    rests = true;
    restsUntil = nanos + time.toNanos();
  }
}
