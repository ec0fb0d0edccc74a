package dev.ringo.objects.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.file.Erasure;
import dev.ringo.objects.search.EntrySummary.Role;
import dev.ringo.ring.DomainName;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The changes since second 20, in a scan that ends before position 5. */
final class KeyChangesTest {

  private static final String HASH = "0".repeat(32);

  private static long id(long second) {
    return second << 32;
  }

  private static EntrySummary entry(Role role, long second) {
    return entry(role, second, second);
  }

  private static EntrySummary entry(Role role, long second, long subjectSecond) {
    return new EntrySummary(role, id(second), id(subjectSecond), 0);
  }

  private static KeyChanges fold(EntrySummary... entries) {
    KeyChanges changes = new KeyChanges(20, 5);
    for (int i = 0; i < entries.length; i++) {
      changes.add(i + 1, entries[i]);
    }
    return changes;
  }

  private static List<Erasure> erasure(String id) {
    return List.of(new Erasure(new DomainName("d"), id, 30, 30_000));
  }

  @Test
  void thePastEndsWithItsLastSecondAndUploadsChangeNothing() {
    KeyChanges changes =
        fold(
            entry(Role.VERSION, 10),
            entry(Role.TAGS, 20, 10),
            entry(Role.MARKER, 21),
            entry(Role.PART, 22),
            entry(Role.PART, 23));
    assertThat(changes.position()).isEqualTo(2);
    assertThat(changes.last()).contains(new EntryId(id(21)));
    assertThat(changes.continuesAfterEnd()).isFalse();
    assertThat(changes.hasReplacedTags()).isFalse();
  }

  @Test
  void aWriteAfterTheEndIsConcurrent() {
    KeyChanges changes = fold(entry(Role.VERSION, 21));
    changes.add(5, entry(Role.VERSION, 22));
    assertThat(changes.position()).isZero();
    assertThat(changes.last()).contains(new EntryId(id(21)));
    assertThat(changes.continuesAfterEnd()).isTrue();
  }

  @Test
  void aRestoredVersionCountsFromItsOrigin() {
    assertThat(fold(entry(Role.VERSION, 30, 10)).position()).isEqualTo(1);
  }

  @Test
  void aRemovalBetraysAVersionThatWasCompacted() {
    KeyChanges changes = fold(entry(Role.VERSION, 10), entry(Role.REMOVAL, 30, 15));
    assertThat(changes.lacksVersionSince(10)).isTrue();
    assertThat(changes.lacksVersionSince(16)).isFalse();
  }

  @Test
  void nothingIsMissingIfItIsStillThereOrDidNotExistThen() {
    KeyChanges changes =
        fold(
            entry(Role.VERSION, 10),
            entry(Role.REMOVAL, 18, 15),
            entry(Role.REMOVAL, 30, 10),
            entry(Role.REMOVAL, 31, 25));
    changes.addErasures(erasure(Erasure.idOf(HASH, new EntryId(id(15)))));
    assertThat(changes.lacksVersionSince(0)).isFalse();
  }

  @Test
  void anErasureOfTheKeyOrOfAnUnknownVersionHidesThePast() {
    for (String id : List.of(HASH, Erasure.idOf(HASH, new EntryId(id(15))))) {
      KeyChanges changes = fold(entry(Role.VERSION, 40));
      changes.addErasures(erasure(id));
      assertThat(changes.lacksVersionSince(10)).isTrue();
    }
  }

  @Test
  void onlyLaterNullVersionsMayHaveReplacedOneWithoutATrace() {
    assertThat(fold(entry(Role.NULL_VERSION, 30)).hasEndedNullVersion()).isTrue();
    assertThat(fold(entry(Role.DELETION, 30)).hasEndedNullVersion()).isTrue();
    assertThat(fold(entry(Role.NULL_REMOVAL, 30, 25)).hasEndedNullVersion()).isTrue();
    assertThat(
            fold(entry(Role.NULL_VERSION, 10), entry(Role.NULL_REMOVAL, 30, 10))
                .hasEndedNullVersion())
        .isFalse();
  }
}
