package dev.ringo.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.file.Deletion;
import dev.ringo.format.file.EventReader;
import dev.ringo.journal.JournalSettings.Fsync;
import dev.ringo.journal.WrittenEvents.Found;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the repair of damaged data files. */
final class DataFileRepairTest {

  private static final int EVENTS = 10;

  @TempDir private Path directory;

  private byte[] written(Random random) throws IOException {
    try (JournalFiles files = new JournalFiles(WrittenEvents.settings(directory, Fsync.NEVER))) {
      WrittenEvents.write(files, random, EVENTS);
    }
    return Files.readAllBytes(WrittenEvents.dataIn(directory));
  }

  private DataFile recovered(byte[] bytes, boolean mayTruncate) throws IOException {
    Files.write(WrittenEvents.dataIn(directory), bytes);
    DataFile file =
        new DataFile(directory, WrittenEvents.ID, mayTruncate, new HighWaterMarks(directory));
    file.recover();
    return file;
  }

  /** Without repair, a damaged trailer loses its event, and a damaged first frame all events. */
  @Test
  void aSingleByteErrorInAJournalFrameIsCorrectedAtStartup() throws IOException {
    byte[] whole = written(new Random(3));
    Path data = WrittenEvents.dataIn(directory);
    List<Found> events = WrittenEvents.read(data);
    long offset = 0;
    long end = DataFile.HEADER_BYTES;
    for (int event = 0; event <= EVENTS; event++) {
      for (long at = offset; at < end; at += 7) {
        byte[] damaged = whole.clone();
        damaged[(int) at] ^= 0x20;
        DataFile file = recovered(damaged, event % 2 == 0);
        assertThat(file.highest()).isEqualTo(EVENTS);
        assertThat(Files.readAllBytes(data)).isEqualTo(whole);
      }
      if (event < EVENTS) {
        Committer.Event next = events.get(event).event();
        offset = end + next.trailer().entryBytes();
        end = events.get(event).end();
      }
    }
  }

  /** Damages the first frame of the event, and any byte of its trailer. */
  @Test
  void aTrailerAfterIrreparableDamageIsRepaired() throws IOException {
    byte[] whole = written(new Random(3));
    Path data = WrittenEvents.dataIn(directory);
    Found event = WrittenEvents.read(data).get(1);
    int from = (int) WrittenEvents.read(data).get(0).end();
    int trailer = from + event.event().trailer().entryBytes();
    assertThat(trailer).isGreaterThan(from);
    for (int at = trailer; at < event.end(); at += 3) {
      byte[] damaged = whole.clone();
      damaged[from + 1] ^= 1;
      damaged[at] ^= 1;
      assertThat(recovered(damaged, false).highest()).isEqualTo(EVENTS);
      assertThat(WrittenEvents.read(data)).hasSize(EVENTS);
    }
  }

  @Test
  void aCheckReportsTheDamagedRange() throws IOException {
    byte[] whole = written(new Random(4));
    Path data = WrittenEvents.dataIn(directory);
    for (int seed = 0; seed < 200; seed++) {
      Random random = new Random(seed);
      byte[] damaged = whole.clone();
      int at = DataFile.HEADER_BYTES + random.nextInt(whole.length - DataFile.HEADER_BYTES);
      damaged[at] ^= (byte) (1 + random.nextInt(255));
      Files.write(data, damaged);
      try (FileChannel file = FileChannel.open(data, StandardOpenOption.READ)) {
        List<FileCheck.Span> found = new ArrayList<>();
        boolean atEnd = false;
        for (long next = 0; !atEnd; ) {
          FileCheck.Part part = FileCheck.part(file, 1, next, whole.length, 300, false);
          assertThat(part.next()).isGreaterThan(next);
          next = part.next();
          atEnd = part.end();
          found.addAll(part.damaged());
        }
        // If the header of a frame is damaged, frames inside its value may still count as intact.
        assertThat(found).anyMatch(span -> span.from() <= at && at < span.to());
      }
    }
  }

  /** The check continues after the part that cannot be read. */
  @Test
  void unreadableBlocksAreSkipped() throws IOException {
    Path data = directory.resolve("frames");
    byte[] frame = Frame.encode(new EntryId(1), 0, new byte[1], new byte[1000]);
    ByteBuffer bytes = ByteBuffer.allocate(1000 * frame.length);
    while (bytes.hasRemaining()) {
      bytes.put(frame);
    }
    int unreadable = 300_000;
    int damaged = 900_000;
    bytes.array()[damaged] ^= 1;
    Files.write(data, bytes.array());
    long length = bytes.capacity();
    try (FileChannel file =
        new FaultyChannel(FileChannel.open(data, StandardOpenOption.READ), unreadable)) {
      List<FileCheck.Span> found = new ArrayList<>();
      boolean failed = false;
      boolean atEnd = false;
      for (long next = 0; !atEnd; ) {
        FileCheck.Part part = FileCheck.part(file, 1, next, length, 200_000, false);
        assertThat(part.next()).isGreaterThan(next);
        failed |= part.failure().isPresent();
        next = part.next();
        atEnd = part.end();
        found.addAll(part.damaged());
      }
      assertThat(failed).isTrue();
      assertThat(found).anyMatch(span -> span.from() <= unreadable && unreadable < span.to());
      assertThat(found).anyMatch(span -> span.from() <= damaged && damaged < span.to());
      long passedOver = found.stream().mapToLong(span -> span.to() - span.from()).sum();
      assertThat(passedOver).isLessThan(400_000);
    }
  }

  @Test
  void aPatchAppliesOnlyToTheExpectedBytes() throws IOException {
    byte[] whole = written(new Random(5));
    Path data = WrittenEvents.dataIn(directory);
    // The range has the entries and the trailer of the first event.
    int from = DataFile.HEADER_BYTES;
    int to = (int) WrittenEvents.read(data).get(0).end();
    byte[] damaged = whole.clone();
    Arrays.fill(damaged, to - 30, to - 10, (byte) 0);
    DataFile file = recovered(damaged, false);
    byte[] before = Arrays.copyOfRange(damaged, from, to);
    byte[] after = Arrays.copyOfRange(whole, from, to);
    assertThatThrownBy(() -> file.overwrite(new Patch(file.id() + 2, from, before, after)))
        .hasMessageContaining("is not the file to be repaired");
    assertThatThrownBy(() -> file.overwrite(new Patch(file.id(), from, before, before)))
        .hasMessageContaining("would be afterwards");
    Patch patch = new Patch(file.id(), from, before, after);
    file.overwrite(patch);
    assertThat(Files.readAllBytes(data)).isEqualTo(whole);
    assertThatThrownBy(() -> file.overwrite(patch)).hasMessageContaining("has changed");
    assertThatThrownBy(() -> file.overwrite(new Patch(file.id(), whole.length - 5, before, after)))
        .hasMessageContaining("nothing to repair");
    assertThat(Files.readAllBytes(data)).isEqualTo(whole);
  }

  /** Two replicas that differ are a fault to report, and not to repair. */
  @Test
  void intactFramesAreNotOverwritten() throws IOException {
    byte[] whole = written(new Random(5));
    Path data = WrittenEvents.dataIn(directory);
    DataFile file = recovered(whole, false);
    byte[] before = Arrays.copyOf(whole, DataFile.HEADER_BYTES);
    byte[] other =
        Frame.encode(new EntryId(0), Frame.SKIP | Frame.FILE, new byte[0], new byte[Long.BYTES]);
    assertThatThrownBy(() -> file.overwrite(new Patch(file.id(), 0, before, other)))
        .hasMessageContaining("is not damaged at byte 0");
    assertThat(Files.readAllBytes(data)).isEqualTo(whole);
  }

  /** Otherwise a dropped replica would keep its bytes for ever. */
  @Test
  void compactionIgnoresDamageInDeletedEvents() throws IOException {
    try (JournalFiles files = new JournalFiles(WrittenEvents.settings(directory, Fsync.NEVER))) {
      WrittenEvents.write(files, new Random(6), EVENTS);
      Path data = WrittenEvents.dataIn(directory);
      byte[] damaged = Files.readAllBytes(data);
      long second = WrittenEvents.read(data).get(1).end();
      Arrays.fill(damaged, (int) second - 30, (int) second - 10, (byte) 0);
      Files.write(data, damaged);
      try (FileChannel file = FileChannel.open(data, StandardOpenOption.READ)) {
        assertThat(
                Compaction.of(file, DataFile.HEADER_BYTES, damaged.length, 1, EVENTS).isPossible())
            .isFalse();
        assertThat(
                Compaction.of(file, DataFile.HEADER_BYTES, damaged.length, 3, EVENTS).isPossible())
            .isTrue();
      }

      files.committer().delete(files.of(WrittenEvents.ID), Long.MAX_VALUE).join();
      assertThat(Files.size(data)).isLessThan(200);
      files.committer().write(files.of(WrittenEvents.ID), List.of(next())).join();
      try (FileChannel file = FileChannel.open(data, StandardOpenOption.READ)) {
        EventReader events = new EventReader(file, DataFile.HEADER_BYTES, Files.size(data));
        assertThat(events.next()).isTrue();
        assertThat(events.deletion()).contains(new Deletion(EVENTS, EVENTS));
        assertThat(events.next()).isTrue();
        assertThat(events.event().orElseThrow().sequenceNumber()).isEqualTo(EVENTS + 1);
        assertThat(events.state()).isEqualTo(EventReader.State.INTACT);
        assertThat(events.next()).isFalse();
      }
    }
  }

  private static Committer.Event next() {
    return WrittenEvents.event(new Random(7), EVENTS + 1);
  }
}
