package dev.ringo.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.RetentionPolicy;
import java.time.Instant;
import java.time.Period;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ObjectLockTest {
  private static final ObjectLock NONE = ObjectLock.of(Attributes.NONE);
  private static final Attributes VALUE = Attributes.of(EntryKind.VALUE);

  private long second;

  private static Instant now() {
    return Instant.ofEpochSecond(100);
  }

  private static Instant noClock() {
    throw new IllegalStateException();
  }

  private static Optional<Retention> governance(long until) {
    return Optional.of(new Retention(Retention.Mode.GOVERNANCE, Instant.ofEpochSecond(until)));
  }

  private static Optional<Retention> compliance(long until) {
    return Optional.of(new Retention(Retention.Mode.COMPLIANCE, Instant.ofEpochSecond(until)));
  }

  private static ObjectLock locked(Optional<Retention> retention) {
    return NONE.withRetention(retention, ObjectLockTest::noClock, false);
  }

  private ObjectEntry entry(Attributes attributes) {
    return new ObjectEntry(EntryId.at(++second), 0, 0, attributes.applyTo(Metadata.NONE));
  }

  private ObjectEntry change(ObjectEntry value, ObjectLock lock) {
    return entry(lock.applyTo(Attributes.NONE).asUpdateOf(new ObjectVersion(value)));
  }

  private static List<ObjectVersion> fold(ObjectEntry... entries) {
    return ObjectHistory.of(List.of(entries)).versions();
  }

  @Test
  void onlyGovernanceCanBeBypassed() {
    locked(governance(101)).checkRemoval(ObjectLockTest::noClock, true);
    locked(compliance(100)).checkRemoval(ObjectLockTest::now, false);
    assertThatThrownBy(() -> locked(governance(101)).checkRemoval(ObjectLockTest::now, false))
        .isInstanceOf(ObjectException.class);
    assertThatThrownBy(() -> locked(compliance(101)).checkRemoval(ObjectLockTest::now, true))
        .isInstanceOf(ObjectException.class);
    assertThatThrownBy(() -> NONE.withLegalHold(true).checkRemoval(ObjectLockTest::now, true))
        .isInstanceOf(ObjectException.class);
  }

  @Test
  void aComplianceRetentionCanOnlyBeExtendedAndEndsOnlyByATrustedClock() {
    ObjectLock lock = locked(compliance(200));
    assertThat(lock.withRetention(compliance(201), ObjectLockTest::noClock, false).retention())
        .isEqualTo(compliance(201));
    for (Optional<Retention> weaker :
        List.of(compliance(199), governance(300), Optional.<Retention>empty())) {
      assertThatThrownBy(() -> lock.withRetention(weaker, ObjectLockTest::now, true))
          .isInstanceOf(ObjectException.class);
    }
    assertThatThrownBy(() -> lock.checkRemoval(ObjectLockTest::noClock, true))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void theDefaultCountsFromThePutUntilItIsReplaced() {
    Optional<DefaultRetention> rule =
        Optional.of(new DefaultRetention(Retention.Mode.GOVERNANCE, Period.ofYears(1)));
    RetentionPolicy policy =
        RetentionPolicy.NONE.with(List.of(PolicyChange.OBJECT_LOCK, DefaultRetention.change(rule)));
    ObjectEntry value = entry(Attributes.of(DefaultRetention.apply(policy, Metadata.NONE)));
    ObjectLock lock = ObjectLock.of(fold(value).get(0));
    ObjectEntry hold = change(value, lock.withLegalHold(true));
    ObjectEntry lift =
        change(value, lock.withRetention(Optional.empty(), ObjectLockTest::now, true));

    assertThat(ObjectLock.of(fold(value, hold).get(0)).retention())
        .isEqualTo(governance(1 + 365 * 86_400));
    assertThat(ObjectLock.of(fold(value, lift).get(0)).retention()).isEmpty();
  }

  @Test
  void aLockWinsOverARemovalFromADivergentLogInEitherOrder() {
    ObjectEntry value = entry(VALUE);
    ObjectEntry newer = entry(VALUE);
    ObjectEntry hold = change(value, NONE.withLegalHold(true));
    ObjectEntry removal = entry(Attributes.removalOf(new ObjectVersion(value)));

    for (List<ObjectVersion> merged :
        List.of(
            fold(value, newer, hold, removal),
            fold(value, newer, removal, hold),
            fold(value, newer, hold, value))) {
      assertThat(merged.stream().map(ObjectVersion::entry).toList())
          .isEqualTo(List.of(newer, value));
      assertThat(ObjectLock.of(merged.get(1)).isHeld()).isTrue();
    }
  }

  @Test
  void concurrentChangesKeepAllTheirPromises() {
    ObjectEntry value = entry(VALUE);
    List<ObjectVersion> merged =
        fold(
            value,
            change(value, NONE.withLegalHold(true)),
            change(value, locked(compliance(200))),
            change(value, locked(governance(300))));

    assertThat(ObjectLock.of(merged.get(0)))
        .isEqualTo(new ObjectLock(compliance(300), Optional.of(true), 3));
  }

  @Test
  void aDelayedUnversionedWriteLeavesALockedNullVersion() {
    ObjectEntry value = entry(VALUE.asNullVersion());
    ObjectEntry hold = change(value, NONE.withLegalHold(true));

    assertThat(fold(value, hold, entry(Attributes.of(EntryKind.DELETION))))
        .isEqualTo(fold(value, hold));
    assertThat(
            fold(value, hold, entry(VALUE.asNullVersion())).stream()
                .map(ObjectVersion::id)
                .toList())
        .isEqualTo(List.of(VersionId.NULL, new VersionId(value.id())));
  }

  @Test
  void aRemovalThatSawAllChangesHoldsWhicheverAreReclaimed() {
    ObjectEntry value = entry(VALUE);
    ObjectEntry hold = change(value, NONE.withLegalHold(true));
    ObjectEntry release = change(value, NONE.withLegalHold(true).withLegalHold(false));
    ObjectEntry removal = entry(Attributes.removalOf(fold(value, hold, release).get(0)));

    assertThat(fold(value, hold, release, removal)).isEmpty();
    assertThat(fold(value, hold, removal)).isEmpty();
    assertThat(fold(value, release, removal)).isEmpty();
  }

  private ObjectHistory heldAfterRemovals(ObjectEntry value, int removals) {
    ObjectHistory history = new ObjectHistory(value::equals);
    for (int i = 0; i < removals; i++) {
      ObjectEntry next = i == 0 ? value : entry(VALUE);
      history.add(next);
      history.add(entry(Attributes.removalOf(new ObjectVersion(next))));
    }
    history.add(change(value, NONE.withLegalHold(true)));
    return history;
  }

  @Test
  void aLockFromADivergentLogIsNeverIgnoredAfterManyRemovals() {
    ObjectEntry value = entry(VALUE);
    assertThat(heldAfterRemovals(value, 1_000).isLive(value)).isTrue();

    ObjectHistory many = heldAfterRemovals(value, 10_000);
    assertThat(many.isLive(value)).isTrue();
    many.add(entry(Attributes.removalOf(many.versions().get(0))));
    assertThat(many.versions()).isEmpty();
  }
}
