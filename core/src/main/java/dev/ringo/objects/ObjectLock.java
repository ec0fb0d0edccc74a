package dev.ringo.objects;

import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The retention and the legal hold of a version.
 *
 * @param legalHold empty if it was never set
 * @param revision the number of changes since the put. Changes and removals record it, which shows
 *     whether they knew of each other
 */
public record ObjectLock(
    Optional<Retention> retention, Optional<Boolean> legalHold, long revision) {
  private static final String MODE = "lock-mode";
  private static final String UNTIL = "lock-until";
  private static final String HOLD = "lock-hold";
  private static final String REVISION = "lock-revision";

  /** Returns the lock of a version. The bucket's default counts until the first change. */
  public static ObjectLock of(ObjectVersion version) {
    ObjectLock lock = of(version.attributes());
    return lock.revision > 0 || lock.retention.isPresent()
        ? lock
        : new ObjectLock(
            DefaultRetention.of(version.attributes())
                .map(rule -> rule.startingAt(version.stored())),
            lock.legalHold,
            0);
  }

  static ObjectLock of(Attributes attributes) {
    return new ObjectLock(
        attributes
            .get(MODE)
            .map(
                mode ->
                    new Retention(
                        Retention.Mode.valueOf(mode),
                        Instant.parse(attributes.get(UNTIL).orElseThrow()))),
        attributes.get(HOLD).map(Boolean::valueOf),
        revisionOf(attributes));
  }

  /** Returns the {@link #revision} that an entry records, or 0. */
  public static long revisionOf(Attributes attributes) {
    return attributes.get(REVISION).map(Long::valueOf).orElse(0L);
  }

  /** Records in a removal which changes of the version's lock it has seen. */
  static Attributes withRevisionOf(ObjectVersion version, Attributes removal) {
    return version
        .attributes()
        .get(REVISION)
        .map(seen -> removal.with(REVISION, seen))
        .orElse(removal);
  }

  /** Returns attributes with this lock in place of their own. */
  public Attributes applyTo(Attributes attributes) {
    return attributes
        .with(MODE, retention.map(it -> it.mode().name()).orElse(""))
        .with(UNTIL, retention.map(it -> it.until().toString()).orElse(""))
        .with(HOLD, legalHold.map(String::valueOf).orElse(""))
        .with(REVISION, Long.toString(revision));
  }

  public boolean isHeld() {
    return legalHold.orElse(false);
  }

  /** Returns the end of the retention in compliance mode; 1970 if there is none. */
  public Instant complianceEnd() {
    return retention
        .filter(it -> it.mode() == Retention.Mode.COMPLIANCE)
        .map(Retention::until)
        .orElse(Instant.EPOCH);
  }

  /**
   * Whether an update sets a lock and nothing else, and raises its revision without an overflow.
   */
  static boolean isPlainChange(Attributes update) {
    long revision = revisionOf(update);
    return revision > 0
        && revision < Integer.MAX_VALUE
        && Set.of(MODE, UNTIL, HOLD, REVISION).containsAll(update.updatedNames());
  }

  /** Whether there is a hold or a retention, even one that has ended. */
  boolean isSet() {
    return isHeld() || retention.isPresent();
  }

  /**
   * Throws an {@link ObjectException} unless the version may be removed.
   *
   * @param now returns a time that has certainly been reached, or throws; called only if it matters
   */
  public void checkRemoval(Supplier<Instant> now, boolean bypassesGovernance) {
    if (isHeld()) {
      throw new ObjectException(ObjectException.Reason.DENIED, "the version is under a legal hold");
    }
    retention.ifPresent(it -> checkOverride(it, now, bypassesGovernance));
  }

  /**
   * Replaces or removes the retention. Anything but an extension is checked like a {@linkplain
   * #checkRemoval removal}, apart from the hold.
   */
  public ObjectLock withRetention(
      Optional<Retention> next, Supplier<Instant> now, boolean bypassesGovernance) {
    retention
        .filter(it -> next.filter(it::isExtendedBy).isEmpty())
        .ifPresent(it -> checkOverride(it, now, bypassesGovernance));
    return new ObjectLock(next, legalHold, revision + 1);
  }

  public ObjectLock withLegalHold(boolean isOn) {
    return new ObjectLock(retention, Optional.of(isOn), revision + 1);
  }

  private static void checkOverride(
      Retention retention, Supplier<Instant> now, boolean bypassesGovernance) {
    boolean isBypassed = bypassesGovernance && retention.mode() == Retention.Mode.GOVERNANCE;
    if (!isBypassed && now.get().isBefore(retention.until())) {
      throw new ObjectException(
          ObjectException.Reason.DENIED,
          "the version is locked in %s mode until %s"
              .formatted(retention.mode(), retention.until()));
    }
  }

  /** Applies the next change in the log. One that has missed another cannot weaken the lock. */
  ObjectLock followedBy(ObjectLock change) {
    if (change.revision > revision) {
      return change;
    }
    return new ObjectLock(
        Stream.concat(retention.stream(), change.retention.stream()).reduce(Retention::strictest),
        isHeld() ? legalHold : change.legalHold,
        revision + 1);
  }
}
