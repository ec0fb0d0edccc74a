package dev.ringo.journal;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.file.Disk;
import dev.ringo.format.file.EventReader;
import dev.ringo.format.file.Serialized;
import dev.ringo.format.file.Trailer;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Random events, and the events that a journal wrote for them. */
final class WrittenEvents {

  static final String ID = "some one";

  /** An event as read from a file. */
  record Found(Committer.Event event, EventReader.State state, long end) {}

  private WrittenEvents() {}

  static JournalSettings settings(Path directory, JournalSettings.Fsync fsync) {
    return new JournalSettings(
        directory, fsync, Duration.ofMillis(100), JournalSettings.MIN_COMMIT_LOG, 2);
  }

  static Committer.Event event(Random random, long number) {
    List<byte[]> entries =
        IntStream.range(0, random.nextInt(4))
            .mapToObj(
                i ->
                    Frame.encode(
                        new EntryId(random.nextLong()),
                        0,
                        bytes(random, 20),
                        random.nextInt(5) == 0 ? anEvent(random, number) : bytes(random, 200)))
            .toList();
    Trailer trailer =
        new Trailer(
            number,
            random.nextLong(),
            entries.stream().mapToInt(entry -> entry.length).sum(),
            0,
            "writer " + random.nextInt(3),
            "",
            Optional.empty(),
            new Serialized(random.nextInt(), "manifest", bytes(random, 50)));
    return new Committer.Event(entries, trailer, Optional.empty());
  }

  /** Returns a value that must not be taken for an event, although it has the frames of one. */
  private static byte[] anEvent(Random random, long number) {
    byte[] entry = Frame.encode(new EntryId(1), 0, new byte[3], bytes(random, 20));
    Trailer trailer =
        new Trailer(
            number,
            0,
            entry.length,
            0,
            "",
            "",
            Optional.empty(),
            new Serialized(0, "", new byte[0]));
    byte[] frame = trailer.frame(random.nextInt(100));
    byte[] both = new byte[entry.length + frame.length];
    System.arraycopy(entry, 0, both, 0, entry.length);
    System.arraycopy(frame, 0, both, entry.length, frame.length);
    return both;
  }

  private static byte[] bytes(Random random, int max) {
    byte[] bytes = new byte[random.nextInt(max)];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Writes events with a journal, each acknowledged before the next. */
  static List<Committer.Event> write(JournalFiles files, Random random, int count) {
    return write(files, random, count, 1);
  }

  /** Writes events with a journal, {@code batchSize} at a time, so that they share an fsync. */
  static List<Committer.Event> write(JournalFiles files, Random random, int count, int batchSize) {
    List<Committer.Event> events = new ArrayList<>();
    DataFile file = files.of(ID);
    for (int i = 1; i <= count; i++) {
      events.add(event(random, i));
      CompletableFuture<Void> written = files.committer().write(file, List.of(events.get(i - 1)));
      if (i % batchSize == 0 || i == count) {
        written.join();
      }
    }
    return events;
  }

  static Path dataIn(Path directory) {
    return directory.resolve(DirectoryName.of(ID)).resolve(DataFile.NAME);
  }

  /** Returns the events in a data file. */
  static List<Found> read(Path data) throws IOException {
    List<Found> found = new ArrayList<>();
    try (FileChannel file = FileChannel.open(data, StandardOpenOption.READ)) {
      EventReader events = new EventReader(file, DataFile.HEADER_BYTES, Files.size(data));
      while (events.next()) {
        Trailer trailer = events.event().orElseThrow();
        byte[] bytes = Disk.read(file, events.entriesOffset(), trailer.entryBytes());
        found.add(
            new Found(
                new Committer.Event(List.of(bytes), trailer, Optional.empty()),
                events.state(),
                events.end()));
      }
    }
    return found;
  }

  static boolean isSame(Committer.Event one, Committer.Event other) {
    return java.util.Arrays.equals(bytesOf(one), bytesOf(other));
  }

  private static byte[] bytesOf(Committer.Event event) {
    java.io.ByteArrayOutputStream bytes = new java.io.ByteArrayOutputStream();
    event.entries().forEach(bytes::writeBytes);
    bytes.writeBytes(event.trailer().frame(0));
    return bytes.toByteArray();
  }
}
