package dev.ringo.maintenance.repair;

import dev.ringo.storage.log.Damage;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;

/**
 * Schedules the repair of a replica's damaged locations. A round tries each location once, entries
 * before gaps. After a round with failures, the replica backs off for 1, 2, 4... 60 seconds. It
 * also yields to other replicas after many consecutive failures, and then resumes where it stopped.
 * Pure; not thread-safe.
 */
final class RepairRound {

  private static final Duration MIN_BACKOFF = Duration.ofSeconds(1);
  private static final Duration MAX_BACKOFF = Duration.ofMinutes(1);
  private static final int MAX_CONSECUTIVE_FAILURES = 100;

  /** The last locations that were tried in this round. */
  private long entry;

  private long gap;

  private int failures;
  private int consecutiveFailures;
  private boolean isGapRepaired;

  /** The backoff after the previous round. */
  private Duration backoff = Duration.ZERO;

  private long backoffUntil;
  private boolean isBackingOff;

  /** Whether the replica is backing off at a time of {@link System#nanoTime}. */
  boolean isBackingOff(long nanos) {
    isBackingOff &= backoffUntil - nanos > 0;
    return isBackingOff;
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

  void repaired(boolean wasGap) {
    consecutiveFailures = 0;
    isGapRepaired |= wasGap;
  }

  void failed(long nanos) {
    failures++;
    if (++consecutiveFailures >= MAX_CONSECUTIVE_FAILURES) {
      consecutiveFailures = 0;
      backOff(MIN_BACKOFF, nanos);
    }
  }

  /** Records a failure that others are waiting for, so that it causes no pause within the round. */
  void becameUnfound() {
    failures++;
  }

  int failures() {
    return failures;
  }

  /** Returns the backoff before this round. */
  Duration backoff() {
    return backoff;
  }

  /**
   * Ends a round in which all locations were tried; returns whether the replica must be reloaded.
   */
  boolean end(long nanos) {
    boolean needsReload = isGapRepaired;
    if (failures > 0) {
      Duration longer = backoff.isZero() ? MIN_BACKOFF : backoff.multipliedBy(2);
      backoff = longer.compareTo(MAX_BACKOFF) < 0 ? longer : MAX_BACKOFF;
      backOff(backoff, nanos);
    } else {
      backoff = Duration.ZERO;
      backOff(MIN_BACKOFF, nanos);
    }
    entry = 0;
    gap = 0;
    failures = 0;
    consecutiveFailures = 0;
    isGapRepaired = false;
    return needsReload;
  }

  private void backOff(Duration time, long nanos) {
    isBackingOff = true;
    backoffUntil = nanos + time.toNanos();
  }
}
