package dev.ringo.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.file.EventReader;
import dev.ringo.format.file.Serialized;
import dev.ringo.format.file.Trailer;
import dev.ringo.journal.JournalSettings.Fsync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large batches that are synced in their data file instead of the commit log. */
final class DirectWritesTest {
  @TempDir private Path directory;

  /** A copy of the files, as a crash leaves them. */
  @TempDir private Path crashed;

  private JournalFiles files;
  private DataFile file;

  @BeforeEach
  void open() {
    files = new JournalFiles(WrittenEvents.settings(directory, Fsync.ALWAYS));
    file = files.of(WrittenEvents.ID);
  }

  @AfterEach
  void close() {
    files.close();
  }

  private static Committer.Event event(long number, String label, int bytes) {
    byte[] value = Arrays.copyOf(label.getBytes(ISO_8859_1), bytes);
    Arrays.fill(value, label.length(), bytes, (byte) '.');
    byte[] entry = Frame.encode(new EntryId(number), 0, new byte[4], value);
    Serialized payload = new Serialized(1, "", new byte[0]);
    Trailer trailer = new Trailer(number, 0, entry.length, 0, "", "", Optional.empty(), payload);
    return new Committer.Event(List.of(entry), trailer, Optional.empty());
  }

  private CompletableFuture<Void> write(long number, String label) {
    return files.committer().write(file, List.of(event(number, label, CommitLog.MIN_DIRECT_BYTES)));
  }

  /** Also waits for the markers. */
  private void writeAll(int from, int to) {
    IntStream.rangeClosed(from, to).forEach(it -> write(it, "event " + it).join());
    files.committer().run(() -> {}).join();
  }

  private String log() throws IOException {
    return Files.readString(Redo.pathOf(directory, 0), ISO_8859_1)
        + Files.readString(Redo.pathOf(directory, 1), ISO_8859_1);
  }

  private void crash() throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path it : all.skip(1).toList()) {
        Files.copy(it, crashed.resolve(directory.relativize(it)));
      }
    }
  }

  private byte[] recover(byte[] data) throws IOException {
    Files.write(WrittenEvents.dataIn(crashed), data);
    Redo.run(crashed, new HighWaterMarks(crashed));
    return Files.readAllBytes(WrittenEvents.dataIn(crashed));
  }

  private byte[] data() throws IOException {
    return Files.readAllBytes(file.path());
  }

  @Test
  void onlyTheFirstLargeWriteIsInTheLogOnceTheFormatAllowsThat() throws IOException {
    writeAll(1, 2);
    files.committer().enableDirectWrites();
    writeAll(3, 5);
    files.committer().write(file, List.of(event(6, "event 6", 100))).join();

    assertThat(log())
        .contains("event 1", "event 2", "event 3", "event 6")
        .doesNotContain("event 4", "event 5");
    crash();
    assertThat(recover(Arrays.copyOf(data(), data().length - 100))).isEqualTo(data());
  }

  @Test
  void aClearedLogTakesTheNextWriteBecauseItHasNoMarker() throws IOException {
    files.committer().enableDirectWrites();
    writeAll(1, 2);
    files.committer().clearLog().join();
    writeAll(3, 4);

    assertThat(log()).contains("event 3").doesNotContain("event 1", "event 4");
  }

  @Test
  void theFilesBeyondFourOfABatchShareTheLog() throws IOException {
    files.committer().enableDirectWrites();
    List<DataFile> six = IntStream.range(0, 6).mapToObj(it -> files.of("file " + it)).toList();
    for (int round = 1; round <= 2; round++) {
      List<Committer.Event> event =
          List.of(event(round, "round " + round, CommitLog.MIN_DIRECT_BYTES));
      CompletableFuture<Void> started = new CompletableFuture<>();
      CompletableFuture<Void> queued = new CompletableFuture<>();
      var unused =
          files
              .committer()
              .run(
                  () -> {
                    started.complete(null);
                    queued.join();
                  });
      started.join();
      var writes = six.stream().map(it -> files.committer().write(it, event)).toList();
      queued.complete(null);
      writes.forEach(CompletableFuture::join);
    }

    assertThat(log().split("round 2", -1)).hasSize(3);
    for (DataFile it : six) {
      assertThat(WrittenEvents.read(it.path()))
          .extracting(WrittenEvents.Found::state)
          .containsExactly(EventReader.State.INTACT, EventReader.State.INTACT);
    }
  }

  @Test
  void aTornWriteIsCutOffAndThoseBeforeItStayWithoutTheirMarkers() throws IOException {
    files.committer().enableDirectWrites();
    writeAll(1, 1);
    crash();
    writeAll(2, 3);
    byte[] acknowledged = data();
    writeAll(4, 4);
    byte[] torn = data();
    // The last sectors have reached the disk, but not an earlier one.
    Arrays.fill(torn, acknowledged.length + 4096, acknowledged.length + 8192, (byte) 0);

    assertThat(recover(torn)).isEqualTo(acknowledged);
    assertThat(recover(Arrays.copyOf(data(), acknowledged.length + 999))).isEqualTo(acknowledged);
  }

  @Test
  void damageInAMarkedWriteIsNotTakenForATornOne() throws IOException {
    files.committer().enableDirectWrites();
    writeAll(1, 3);
    crash();
    byte[] damaged = data();
    damaged[damaged.length - 1000] ^= 1;

    assertThat(recover(damaged)).isEqualTo(damaged);
    assertThat(WrittenEvents.read(WrittenEvents.dataIn(crashed)))
        .filteredOn(it -> it.state() != EventReader.State.INTACT)
        .hasSize(1);
  }

  @Test
  void theRecordOfAFailedWriteDoesNotOverwriteItsSuccessor() throws IOException {
    files.committer().enableDirectWrites();
    writeAll(1, 2);
    files.committer().run(file::close).join();
    Path away = directory.resolve("away");
    Files.move(file.path().getParent(), away);
    assertThat(write(3, "failed")).failsWithin(Duration.ofMinutes(1));
    Files.move(away, file.path().getParent());
    writeAll(3, 4);
    crash();

    assertThat(log()).contains("failed");
    assertThat(recover(data())).isEqualTo(data());
  }
}
