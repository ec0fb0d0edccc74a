package dev.ringo.replica;

import dev.ringo.format.file.FileAccess;
import dev.ringo.storage.blob.PartFile;
import dev.ringo.storage.blob.UnusedValueCleaner;
import dev.ringo.storage.blob.ValueFiles;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.ExternalValue;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.replica.ValueHost.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The cleaning deletes unused values, and no others. */
final class UnusedValueCleanerTest extends NodesWithValues {

  private static void makeOld(Path file, Instant now) throws IOException {
    Files.setLastModifiedTime(
        file, FileTime.from(now.minus(UnusedValueCleaner.AGE).minusSeconds(1)));
  }

  @Test
  void leftoversGoAfterAnHourAndWhatEntriesNameStays() throws IOException {
    ValueFiles files = start(1);
    ExternalValue needed = receive(files, random(10)).value();
    ExternalValue leftover = receive(files, random(11)).value();
    ExternalValue fresh = receive(files, random(12)).value();
    for (ExternalValue value : List.of(needed, leftover, fresh)) {
      assertThat(pull(1, value)).isEqualTo(Outcome.WHOLE);
    }
    Path part = files.fileOf(CHUNK, leftover.name()).resolveSibling("value-1-1.part");
    Files.write(part, new byte[1]);
    Instant now = Instant.now();
    for (Path file : List.of(path(files, needed), path(files, leftover), part)) {
      Files.setLastModifiedTime(
          file, FileTime.from(now.minus(UnusedValueCleaner.AGE).minusSeconds(1)));
    }
    UnusedValueCleaner leftovers = new UnusedValueCleaner(directory -> Set.of(needed.name()));
    leftovers.clean(files, now);
    assertThat(ValueFiles.valuesIn(files.directoryOf(CHUNK)))
        .containsExactlyInAnyOrder(path(files, needed), path(files, fresh));

    // A question for the value keeps it for another hour, as an entry may be about to refer to it.
    Files.setLastModifiedTime(
        path(files, fresh), FileTime.from(now.minus(UnusedValueCleaner.AGE).minusSeconds(1)));
    assertThat(files.holds(CHUNK, fresh)).isTrue();
    leftovers.clean(files, now);
    assertThat(files.holds(CHUNK, fresh)).isTrue();
  }

  /** Creates a value that no entry refers to, and that is older than an hour. */
  private static Path leftover(ValueFiles files, ChunkId chunk, Instant now) throws IOException {
    Path file = files.fileOf(chunk, "value-1-00000001");
    Files.createDirectories(file.getParent());
    Files.write(file, new byte[1]);
    makeOld(file, now);
    return file;
  }

  @Test
  void aCleaningThatTakesLongIsTheOnlyOne() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch mayEnd = new CountDownLatch(1);
    UnusedValueCleaner slow =
        new UnusedValueCleaner(
            directory -> {
              begun.countDown();
              await(mayEnd);
              return Set.of();
            },
            Duration.ofMillis(1));
    ValueFiles files = start(1, new FileAccess(), slow);
    Path file = leftover(files, CHUNK, Instant.now());
    assertThat(begun.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    // Other tasks still get threads, although more cleanings are due.
    ExternalValue value = receive(files, random(10)).value();
    for (int i = 0; i < 500; i++) {
      assertThat(pull(1, value)).isEqualTo(Outcome.WHOLE);
      Files.delete(path(files, value));
    }
    mayEnd.countDown();
    testKit
        .createTestProbe()
        .awaitAssert(
            LIMIT,
            () -> {
              assertThat(file).doesNotExist();
              return null;
            });
  }

  private static void await(CountDownLatch latch) {
    try {
      assertThat(latch.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void whatIsBeingCompletedIsNoLeftover() throws IOException {
    ValueFiles files = new ValueFiles(root);
    files.clearIncoming();
    ExternalValue value = receive(files, random(BLOCK + 1)).value();
    files.openPart(CHUNK, value).close();
    Path part = ValueFiles.partOf(path(files, value));
    Instant now = Instant.now();
    makeOld(part, now);
    try (PartFile open = files.openPart(CHUNK, value)) {
      new UnusedValueCleaner(directory -> Set.of()).clean(files, now);
      assertThat(part).exists();
      assertThat(open.missing()).isNotEmpty();
    }
  }

  @Test
  void aCopyThatIsGoneIsForgotten() throws IOException {
    ValueFiles files = new ValueFiles(root);
    files.clearIncoming();
    Instant now = Instant.now();
    leftover(files, CHUNK, now);
    UnusedValueCleaner leftovers = new UnusedValueCleaner(directory -> Set.of());
    leftovers.clean(files, now);
    assertThat(leftovers.remembered()).isEqualTo(1);
    Files.delete(files.directoryOf(CHUNK));
    leftovers.clean(files, now);
    assertThat(leftovers.remembered()).isZero();
  }

  @Test
  void aCleaningReadsSomeCopiesAndTheNextOneGoesOn() throws IOException {
    ValueFiles files = new ValueFiles(root);
    files.clearIncoming();
    Instant now = Instant.now();
    Set<Path> left = new HashSet<>();
    for (int i = 0; i < 3 * UnusedValueCleaner.READ_AT_ONCE; i++) {
      left.add(leftover(files, ChunkId.of(i, DomainName.of("many")), now));
    }
    Set<Path> read = new HashSet<>();
    // Unreadable copies do not prevent the cleaning of others.
    UnusedValueCleaner leftovers =
        new UnusedValueCleaner(
            directory -> {
              read.add(directory);
              throw new IOException("on purpose");
            });
    for (int i = 1; i <= 3; i++) {
      leftovers.clean(files, now);
      assertThat(read).hasSize(i * UnusedValueCleaner.READ_AT_ONCE);
    }
    assertThat(left).allMatch(Files::exists);
  }
}
