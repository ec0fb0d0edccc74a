package dev.ringo.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.file.EventReader;
import dev.ringo.format.file.EventReader.State;
import dev.ringo.format.file.Serialized;
import dev.ringo.format.file.Trailer;
import dev.ringo.journal.JournalSettings.Fsync;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CommitterTest {

  @TempDir private Path directory;

  private static Committer.Event event(long number) {
    byte[] entry = Frame.encode(new EntryId(number), 0, new byte[4], new byte[100_000]);
    Trailer trailer =
        new Trailer(
            number,
            0,
            entry.length,
            0,
            "writer",
            "",
            Optional.empty(),
            new Serialized(1, "", new byte[0]));
    return new Committer.Event(List.of(entry), trailer, Optional.empty());
  }

  /** The deletion replaces the data file with a shorter one while the event is in flight. */
  @Test
  void anEventRightAfterADeletionIsAppendedToTheCompactedFile() throws IOException {
    for (int round = 0; round < 20; round++) {
      String id = "round " + round;
      List<CompletableFuture<Void>> asked = new ArrayList<>();
      try (JournalFiles files = new JournalFiles(WrittenEvents.settings(directory, Fsync.ALWAYS))) {
        DataFile file = files.of(id);
        for (int number = 1; number <= 20; number++) {
          asked.add(files.committer().write(file, List.of(event(number))));
        }
        asked.get(asked.size() - 1).join();
        asked.add(files.committer().delete(file, 18));
        asked.add(files.committer().write(file, List.of(event(21))));
        asked.add(files.committer().write(file, List.of(event(22))));
        asked.forEach(CompletableFuture::join);
      }
      assertThat(numbersIn(directory.resolve(DirectoryName.of(id)).resolve(DataFile.NAME)))
          .containsExactly(19L, 20L, 21L, 22L);
    }
  }

  /** All writes of the node wait for a deletion, and the file of a dropped replica may be large. */
  @Test
  void aFileWhoseEventsAreAllDeletedIsNotRead() throws IOException {
    try (JournalFiles files = new JournalFiles(WrittenEvents.settings(directory, Fsync.ALWAYS))) {
      DataFile file = files.of("id");
      files.committer().write(file, List.of(event(1), event(2))).join();
      try (FileChannel unreadable =
          new FaultyChannel(FileChannel.open(file.path()), DataFile.HEADER_BYTES)) {
        assertThatThrownBy(() -> Compaction.of(unreadable, DataFile.HEADER_BYTES, file.end(), 1, 2))
            .isInstanceOf(IOException.class);
        Compaction compaction = Compaction.of(unreadable, DataFile.HEADER_BYTES, file.end(), 2, 2);
        assertThat(compaction.isPossible()).isTrue();
        assertThat(compaction.bytes()).isZero();
      }
      files.committer().delete(file, Long.MAX_VALUE).join();
      assertThat(file.end()).isLessThan(1_000);
      assertThat(numbersIn(file.path())).isEmpty();
    }
  }

  @Test
  void theEventsInASnapshotAreNotReadWhenTheyAreDeleted() throws IOException {
    try (JournalFiles files = new JournalFiles(WrittenEvents.settings(directory, Fsync.ALWAYS));
        Recording reads = new Recording()) {
      DataFile file = files.of("id");
      files
          .committer()
          .write(file, LongStream.rangeClosed(1, 40).mapToObj(CommitterTest::event).toList())
          .join();
      files.committer().run(() -> file.saveRecoveryPoint(file.endAfter(40).orElseThrow())).join();
      files.committer().write(file, List.of(event(41))).join();
      reads.enable("jdk.FileRead").withoutThreshold();
      reads.start();
      files.committer().delete(file, 40).join();
      reads.dump(directory.resolve("reads.jfr"));
      assertThat(numbersIn(file.path())).containsExactly(41L);
      assertThat(
              RecordingFile.readAllEvents(directory.resolve("reads.jfr")).stream()
                  .filter(
                      it ->
                          it.hasField("bytesRead")
                              && file.path().toString().equals(it.getString("path")))
                  .mapToLong(it -> it.getLong("bytesRead"))
                  .sum())
          .isBetween(100_000L, 1_000_000L);
    }
  }

  /** Returns a file whose first two events were deleted after three more had been written. */
  private static DataFile deletedAfterASlowSnapshot(JournalFiles files) {
    DataFile file = files.of("id");
    files.committer().write(file, List.of(event(1), event(2))).join();
    RecoveryPoint snapshot = file.endAfter(2).orElseThrow();
    files.committer().write(file, List.of(event(3), event(4), event(5))).join();
    files.committer().run(() -> file.saveRecoveryPoint(snapshot)).join();
    files.committer().delete(file, 2).join();
    return file;
  }

  /** A table's damaged file is repaired this way, however short it is. */
  @Test
  void theEventsInASnapshotAlwaysLeaveTheFile() throws IOException {
    try (JournalFiles files = new JournalFiles(WrittenEvents.settings(directory, Fsync.ALWAYS))) {
      assertThat(numbersIn(deletedAfterASlowSnapshot(files).path())).containsExactly(3L, 4L, 5L);
    }
  }

  /** Otherwise a table would take its snapshot for an outdated one, and delete it. */
  @Test
  void anAcceptedLossEndsWithTheLastEventThatIsLeft() throws IOException {
    try (JournalFiles files = new JournalFiles(WrittenEvents.settings(directory, Fsync.ALWAYS))) {
      DataFile file = deletedAfterASlowSnapshot(files);
      try (FileChannel data = FileChannel.open(file.path(), StandardOpenOption.WRITE)) {
        data.truncate(150_000);
      }
      ReadablePrefix prefix = new ReadablePrefix(2, false, Optional.empty());
      files.committer().run(() -> prefix.replace(files, "id", directory.resolve("damaged"))).join();

      assertThat(numbersIn(file.path())).containsExactly(3L);
      assertThat(files.of("id").highest()).isEqualTo(3);
    }
  }

  /** The node still responds, so no other node knows that it is missing acknowledged entries. */
  @Test
  void aStalledDiskIsReported() throws IOException {
    try (JournalFiles files = new JournalFiles(WrittenEvents.settings(directory, Fsync.ALWAYS))) {
      CompletableFuture<Void> begins = new CompletableFuture<>();
      CompletableFuture<Void> continues = new CompletableFuture<>();
      CompletableFuture<Void> write =
          files
              .committer()
              .run(
                  () -> {
                    begins.complete(null);
                    continues.join();
                  });
      begins.join();
      long now = System.nanoTime();
      assertThat(files.writeFailures().current(now)).isEmpty();
      assertThat(files.writeFailures().current(now + TimeUnit.SECONDS.toNanos(11))).isPresent();
      continues.complete(null);
      write.join();
    }
  }

  /** Linux drops what an fsync could not write, and lets the next fsync succeed. */
  @Test
  void dataIsRewrittenAfterAFailedFsync() throws IOException {
    try (JournalFiles files = new JournalFiles(WrittenEvents.settings(directory, Fsync.NEVER))) {
      DataFile file = files.of("id");
      files.committer().write(file, List.of(event(1))).join();
      Thread.currentThread().interrupt();
      assertThatThrownBy(file::force).isInstanceOf(ClosedByInterruptException.class);
      assertThat(Thread.interrupted()).isTrue();
      Files.setLastModifiedTime(file.path(), FileTime.fromMillis(0));
      files.force(file);
      assertThat(Files.getLastModifiedTime(file.path()).toMillis()).isPositive();
      assertThat(numbersIn(file.path())).containsExactly(1L);
    }
  }

  private static List<Long> numbersIn(Path data) throws IOException {
    List<Long> numbers = new ArrayList<>();
    try (FileChannel file = FileChannel.open(data, StandardOpenOption.READ)) {
      EventReader events = new EventReader(file, DataFile.HEADER_BYTES, file.size());
      while (events.next()) {
        assertThat(events.state()).isEqualTo(State.INTACT);
        events.event().ifPresent(trailer -> numbers.add(trailer.sequenceNumber()));
      }
      assertThat(events.end()).isEqualTo(file.size());
    }
    return numbers;
  }
}
