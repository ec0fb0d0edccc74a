package dev.ringo.journal;

import dev.ringo.format.file.Deletion;
import dev.ringo.format.file.Disk;
import dev.ringo.format.file.EventReader;
import dev.ringo.format.file.Trailer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;

/** The events of a data file that are not deleted, to be copied to a new file. */
final class Compaction {

  private record LiveEvent(Trailer trailer, long entriesOffset, long end) {}

  private final List<LiveEvent> liveEvents = new ArrayList<>();
  private boolean damaged;

  private Compaction() {}

  /**
   * Finds the events to keep between two offsets. Reads the file only if there are any, as the
   * committer waits.
   */
  static Compaction of(FileChannel file, long start, long end, long deletedTo, long highest)
      throws IOException {
    Compaction compaction = new Compaction();
    if (deletedTo >= highest) {
      return compaction;
    }
    for (EventReader events = new EventReader(file, start, end); events.next(); ) {
      // Damage before a frame does not matter if all events up to the frame are deleted.
      long upTo =
          events.event().isPresent()
              ? events.event().get().sequenceNumber()
              : events.deletion().orElseThrow().highest();
      if (upTo > deletedTo) {
        compaction.damaged |= events.state() != EventReader.State.INTACT;
        events
            .event()
            .ifPresent(
                event ->
                    compaction.liveEvents.add(
                        new LiveEvent(event, events.entriesOffset(), events.end())));
      }
    }
    return compaction;
  }

  /** Whether all these events are intact. Otherwise copying them would hide the loss of events. */
  boolean isPossible() {
    return !damaged;
  }

  /** Whether the last event that was found has this sequence number. */
  boolean endsWith(long sequenceNumber) {
    return !liveEvents.isEmpty()
        && liveEvents.get(liveEvents.size() - 1).trailer().sequenceNumber() == sequenceNumber;
  }

  long bytes() {
    return liveEvents.stream().mapToLong(event -> event.end() - event.entriesOffset()).sum();
  }

  /** Writes the deletion of earlier events, and copies the others after it. */
  void copyTo(FileChannel from, FileChannel to, long offset, Deletion deletion) throws IOException {
    copyTo(from, to, offset + write(to, offset, deletion.frame(offset)));
  }

  /** Copies the events to an offset of another file. */
  void copyTo(FileChannel from, FileChannel to, long offset) throws IOException {
    long end = offset;
    for (LiveEvent event : liveEvents) {
      int entryBytes = event.trailer().entryBytes();
      byte[] entries = Disk.read(from, event.entriesOffset(), entryBytes);
      Disk.writeAll(to, end, ByteBuffer.wrap(entries));
      end += entryBytes;
      end += write(to, end, event.trailer().frame(end));
    }
  }

  private static int write(FileChannel to, long offset, byte[] frame) throws IOException {
    Disk.writeAll(to, offset, ByteBuffer.wrap(frame));
    return frame.length;
  }
}
