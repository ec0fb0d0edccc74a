package dev.ringo.maintenance.repair;

import dev.ringo.storage.log.Damage;
import java.util.Comparator;
import java.util.Optional;

/**
 * One attempt at each of a replica's damaged locations: entries first, then gaps. Pure; not
 * thread-safe.
 */
final class RepairRound {
  /** The last locations that were tried. */
  private long entry;

  private long gap;
  private Optional<String> failure = Optional.empty();
  private boolean isGapRepaired;

  /** Returns the next damaged entry; empty if only gaps are left. */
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
    isGapRepaired |= wasGap;
  }

  void failed(String cause) {
    failure = failure.or(() -> Optional.of(cause));
  }

  /** Returns the cause of the first failure. */
  Optional<String> failure() {
    return failure;
  }

  /** Whether the replica must be reloaded to find the entries of a repaired gap. */
  boolean needsReload() {
    return isGapRepaired;
  }
}
