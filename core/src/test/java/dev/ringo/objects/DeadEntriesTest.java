package dev.ringo.objects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.format.Metadata;
import dev.ringo.format.file.MetadataCodec;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class DeadEntriesTest {
  private static final Attributes PUT = Attributes.of(EntryKind.VALUE);
  private static final Attributes DELETE = Attributes.of(EntryKind.DELETION);

  private final List<ObjectEntry> log = new ArrayList<>();

  private ObjectEntry append(Attributes attributes) {
    ObjectEntry entry =
        new ObjectEntry(new EntryId(log.size() + 1L), 0, 0, attributes.applyTo(Metadata.NONE));
    log.add(entry);
    return entry;
  }

  private static List<ObjectEntry> deadIn(List<ObjectEntry> entries) {
    List<ObjectEntry> together = deadAmong(entries, entries);
    assertThat(
            entries.stream().flatMap(entry -> deadAmong(List.of(entry), entries).stream()).toList())
        .as("judged one by one")
        .isEqualTo(together);
    return together;
  }

  private static List<ObjectEntry> deadAmong(
      List<ObjectEntry> candidates, List<ObjectEntry> entries) {
    DeadEntries dead = new DeadEntries(candidates);
    entries.forEach(dead::add);
    return candidates.stream().filter(dead::contains).toList();
  }

  @Test
  void aRemovedVersionIsDeadHoweverManyOthersAreLive() {
    ObjectEntry removed = append(PUT);
    IntStream.range(0, 150_000).forEach(any -> append(PUT));
    append(Attributes.removalOf(new ObjectVersion(removed)));

    assertThat(deadAmong(log.subList(0, 2), log)).containsExactly(removed);
  }

  @Test
  void aCopyOfTheLogMayLackOnlyDeadEntries() {
    append(Attributes.NONE);
    append(DELETE);
    ObjectVersion version = new ObjectVersion(append(PUT));
    append(Attributes.removalOf(new ObjectVersion(append(PUT))));
    append(PUT.asNullVersion());
    append(DELETE);
    append(Attributes.NONE);
    append(Attributes.of(EntryKind.ABORT).with("upload", "A"));
    for (String upload : List.of("A", "B", "C", "D")) {
      append(Attributes.of(EntryKind.PART).with("upload", upload));
    }
    append(Attributes.of(EntryKind.MANIFEST).with("upload", "B").asNullVersion());
    append(Attributes.of(EntryKind.MANIFEST).with("upload", "C"));
    append(PUT.asNullVersion());
    append(Attributes.NONE.withTags(Map.of("a", "b")).asUpdateOf(version));
    append(Attributes.NONE.withTags(Map.of()).asUpdateOf(version));

    assertThat(log)
        .filteredOn(entry -> entry.kind() != EntryKind.MANIFEST && mayLack(List.of(entry)))
        .hasSize(7)
        .isEqualTo(deadIn(log));
    assertThat(mayLack(deadIn(log))).isTrue();
  }

  private boolean mayLack(List<ObjectEntry> lacking) {
    MissingEntries missing = new MissingEntries();
    Optional<EntryId> lastKept = Optional.empty();
    for (ObjectEntry entry : log) {
      if (lacking.contains(entry)) {
        missing.add(0, entry, lastKept);
      } else {
        lastKept = Optional.of(entry.id());
      }
    }
    log.stream().filter(it -> !lacking.contains(it)).forEach(it -> missing.apply(0, it));
    return missing.unresolved() == 0;
  }

  @Test
  void onlyTheLastDeletionOfAKeyStays() {
    for (int i = 0; i < 3; i++) {
      append(PUT.asNullVersion());
      append(DELETE);
    }
    assertThat(deadIn(log)).isEqualTo(log.subList(0, 5));
  }

  @Test
  void versionsAndNativeValuesOutliveAnOverwriteAndADeleteMarker() {
    append(Attributes.NONE);
    ObjectVersion version = new ObjectVersion(append(PUT));
    append(PUT.asNullVersion());
    append(Attributes.of(EntryKind.MARKER));
    assertThat(deadIn(log)).isEmpty();
    append(Attributes.removalOf(version));
    assertThat(deadIn(log)).containsExactly(version.entry());
  }

  @Test
  void replacedTagsAreDeadButOtherUpdatesStay() {
    ObjectVersion version = new ObjectVersion(append(PUT));
    Attributes tags = Attributes.NONE.withTags(Map.of("a", "b")).asUpdateOf(version);
    ObjectEntry replaced = append(tags);
    append(tags.with("other", "1"));
    append(tags);
    assertThat(deadIn(log)).containsExactly(replaced);
  }

  @Test
  void partsDieWithTheirManifestOrAnAbortWhichBothStay() {
    Attributes part = Attributes.of(EntryKind.PART);
    ObjectEntry completed = append(part.with("upload", "A"));
    ObjectEntry aborted = append(part.with("upload", "B"));
    append(part.with("upload", "C"));
    append(Attributes.of(EntryKind.MANIFEST).with("upload", "A").asNullVersion());
    append(Attributes.of(EntryKind.ABORT).with("upload", "B"));
    assertThat(deadIn(log)).containsExactly(aborted);
    append(DELETE);
    assertThat(deadIn(log)).containsExactly(completed, aborted);
  }

  private List<ObjectEntry> obsolete() {
    return log.stream()
        .filter(
            entry -> {
              DeadEntries dead = new DeadEntries(List.of(entry));
              log.forEach(dead::add);
              return dead.isObsolete(entry);
            })
        .toList();
  }

  @Test
  void aManifestAndItsLockAreObsoleteOnlyAfterAnEffectiveRemoval() {
    ObjectVersion version = new ObjectVersion(append(Attributes.of(EntryKind.MANIFEST)));
    Attributes hold =
        ObjectLock.of(version).withLegalHold(true).applyTo(Attributes.NONE).asUpdateOf(version);
    ObjectEntry lock = append(hold);
    append(Attributes.removalOf(version));
    assertThat(obsolete()).as("the removal missed the lock").isEmpty();
    append(Attributes.removalOf(ObjectHistory.of(log).versions().get(0)));
    assertThat(obsolete()).containsExactly(version.entry(), lock);
    append(hold);
    assertThat(obsolete()).as("a salvaged lock reinstates the version").isEmpty();
    log.remove(version.entry());
    assertThat(obsolete()).as("another replica may still have it").isEmpty();
  }

  @Test
  void anySubsetOfWhatWasEverDeadCanBeMissing() {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      Set<ObjectEntry> everDead = new HashSet<>();
      log.clear();
      for (int step = 0; step < 25; step++) {
        append(randomEntry(random));
        List<ObjectEntry> read =
            log.stream().filter(it -> !everDead.contains(it) || random.nextBoolean()).toList();
        assertThat(ObjectHistory.of(read).versions())
            .as("seed %d", seed)
            .isEqualTo(ObjectHistory.of(log).versions());
        everDead.addAll(deadIn(read));
      }
    }
  }

  private Attributes randomEntry(Random random) {
    List<Attributes> choices = new ArrayList<>(List.of(Attributes.NONE, DELETE));
    for (EntryKind kind : List.of(EntryKind.VALUE, EntryKind.MARKER)) {
      choices.add(Attributes.of(kind));
      choices.add(Attributes.of(kind).asNullVersion());
    }
    for (ObjectVersion version : ObjectHistory.of(log).versions()) {
      choices.add(Attributes.removalOf(version));
      choices.add(Attributes.NONE.withTags(Map.of("t" + log.size(), "v")).asUpdateOf(version));
    }
    return choices.get(random.nextInt(choices.size()));
  }

  @Test
  void onlyDeletionsAndSmallUpdatesAndManifestsAreBookkeeping() {
    for (EntryKind kind : EntryKind.values()) {
      Attributes small = Attributes.of(kind).withEtag("MANIFEST");
      assertThat(isBookkeeping(small))
          .as(kind.name())
          .isEqualTo(kind == EntryKind.MANIFEST || DeadEntries.isTombstone(small));
      assertThat(isBookkeeping(small.withTags(Map.of("a", "b".repeat(1024)))))
          .as("large " + kind)
          .isEqualTo(
              kind == EntryKind.REMOVAL || kind == EntryKind.DELETION || kind == EntryKind.ABORT);
    }
  }

  private static boolean isBookkeeping(Attributes attributes) {
    EntryKind kind = attributes.kind();
    byte[] value = new byte[kind.hasContent() || kind == EntryKind.PART ? 1 : 0];
    ByteArrayOutputStream entry = new ByteArrayOutputStream();
    entry.writeBytes(MetadataCodec.toFrame(attributes.applyTo(Metadata.NONE)));
    entry.writeBytes(Frame.encode(new EntryId(1), 0, new byte[1], value));
    EntryScan scan = new EntryScan(entry.toByteArray(), 0);
    scan.next();
    return DeadEntries.isBookkeeping(scan);
  }
}
