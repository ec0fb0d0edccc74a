package dev.ringo.objects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ObjectHistoryTest {

  private static final Attributes VERSIONED = Attributes.of(EntryKind.VALUE);
  private static final Attributes NULL = VERSIONED.asNullVersion();
  private static final Attributes MARKER = Attributes.of(EntryKind.MARKER);
  private static final Attributes DELETION = Attributes.of(EntryKind.DELETION);

  private final List<ObjectEntry> log = new ArrayList<>();

  private ObjectVersion append(Attributes attributes) {
    ObjectEntry entry =
        new ObjectEntry(EntryId.at(log.size() + 1L), 0, 0, attributes.applyTo(Metadata.NONE));
    log.add(entry);
    return new ObjectVersion(entry);
  }

  private List<ObjectVersion> versions() {
    return ObjectHistory.of(log).versions();
  }

  @Test
  void aNullVersionReplacesOnlyTheNullVersion() {
    ObjectVersion nativeValue = append(Attributes.NONE);
    append(NULL);
    ObjectVersion versioned = append(VERSIONED);
    ObjectVersion marker = append(MARKER.asNullVersion());
    assertThat(versions()).containsExactly(marker, versioned, nativeValue);
  }

  @Test
  void aLateUnversionedDeletionSparesVersionedPuts() {
    append(Attributes.NONE);
    append(NULL);
    ObjectVersion versioned = append(VERSIONED);
    append(DELETION);
    assertThat(versions()).containsExactly(versioned);
  }

  @Test
  void anUpdateReplacesAllTagsAndKeepsTheOrder() {
    ObjectVersion first = append(VERSIONED.withEtag("e").withTags(Map.of("a", "1")));
    ObjectVersion second = append(VERSIONED);
    append(Attributes.NONE.withTags(Map.of("b", "")).asUpdateOf(first));
    append(Attributes.NONE.with("other", "x").asUpdateOf(first));
    assertThat(versions()).extracting(ObjectVersion::id).containsExactly(second.id(), first.id());
    assertThat(versions().get(1).attributes().tags()).isEqualTo(Map.of("b", ""));
    assertThat(versions().get(1).etag()).isEqualTo("e");
  }

  private void writeRandomLog(Random random) {
    log.clear();
    for (int i = 0; i < 20; i++) {
      List<Attributes> choices =
          new ArrayList<>(
              List.of(Attributes.NONE, VERSIONED, NULL, MARKER, MARKER.asNullVersion(), DELETION));
      for (ObjectVersion version : versions()) {
        choices.add(Attributes.removalOf(version));
        choices.add(Attributes.NONE.withTags(Map.of("step", "" + i)).asUpdateOf(version));
      }
      append(choices.get(random.nextInt(choices.size())));
    }
  }

  @Test
  void reclaimingAnySubsetOfDeadVersionsChangesNothing() {
    for (int seed = 0; seed < 1000; seed++) {
      Random random = new Random(seed);
      writeRandomLog(random);
      ObjectHistory whole = ObjectHistory.of(log);
      log.removeIf(
          entry -> entry.kind().isVersion() && !whole.isLive(entry) && random.nextBoolean());
      assertThat(versions()).as("seed %d", seed).isEqualTo(whole.versions());
    }
  }

  @Test
  void aRestoreThatChangesAllIdsKeepsTheVersions() {
    for (int seed = 0; seed < 100; seed++) {
      writeRandomLog(new Random(seed));
      List<String> before = idsAndTags();
      for (int restores = 0; restores < 2; restores++) {
        log.replaceAll(
            entry ->
                new ObjectEntry(
                    entry.id().afterCollision(),
                    0,
                    0,
                    entry.attributes().restoredFrom(entry.id()).applyTo(Metadata.NONE)));
        assertThat(idsAndTags()).as("seed %d", seed).isEqualTo(before);
      }
    }
  }

  private List<String> idsAndTags() {
    return versions().stream().map(it -> it.id() + " " + it.attributes().tags()).toList();
  }
}
