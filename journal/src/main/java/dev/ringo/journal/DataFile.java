package dev.ringo.journal;

import dev.ringo.format.file.Deletion;
import dev.ringo.format.file.Disk;
import dev.ringo.format.file.EventReader.State;
import dev.ringo.format.file.EventReader;
import dev.ringo.format.file.InfoFile;
import dev.ringo.format.file.Trailer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The events of one persistent actor in one file, which is only appended to.
 *
 * <p>Only the committer writes. Any thread may recover and sync the file, and read volatile fields.
 */
final class DataFile {

  static final String NAME = EventReader.DATA_FILE;

  /** Length of the frame that every data file begins with. */
  static final int FIRST = EventReader.HEADER_BYTES;

  private static final Logger LOG = LoggerFactory.getLogger(DataFile.class);
  private static final long WORTH_COMPACTING = 1024 * 1024;

  private final Path directory;
  private final String persistenceId;
  private final boolean mayCut;

  /** Held during an fsync, so that the file is not closed meanwhile. */
  private final Object forcing = new Object();

  private FileChannel channel;
  private volatile long id;
  private volatile boolean recovered;
  private boolean dirty;

  /** Whether an fsync failed and may have lost data, so that a later success proves nothing. */
  private boolean isDoubtful;

  /** The end of the part that was synced since the channel was opened. */
  private long synced;

  /** The end of the last whole event when the file was read. */
  private long whole;

  private volatile boolean hasDamagedEnds;
  private volatile long end;
  private volatile long highest;
  private volatile long deletedTo;

  /** The end of the part that the start did not read, if any. */
  private volatile Optional<KnownEnd> known = Optional.empty();

  /**
   * @param mayCut whether an unfinished event at the end stems from a crash, and is no damage
   */
  DataFile(Path root, String persistenceId, boolean mayCut) {
    this.directory = root.resolve(DirectoryName.of(persistenceId));
    this.persistenceId = persistenceId;
    this.mayCut = mayCut;
  }

  String directoryName() {
    return directory.getFileName().toString();
  }

  Path path() {
    return directory.resolve(NAME);
  }

  /** Returns a random number that tells this file from earlier ones at the same path. */
  long id() {
    return id;
  }

  long end() {
    return end;
  }

  /** Returns the highest sequence number of any event so far. */
  long highest() {
    return highest;
  }

  /** Returns the sequence number up to which events are deleted. */
  long deletedTo() {
    return deletedTo;
  }

  /** Whether there are events that are not deleted; before recovery, whether the file exists. */
  boolean mayHaveEvents() {
    return recovered ? deletedTo < highest : EventReader.isIn(directory);
  }

  boolean exists() {
    return end > 0;
  }

  /** Whether the recovery found the first frame damaged, or the end, and not by a crash. */
  boolean hasDamagedEnds() {
    return hasDamagedEnds;
  }

  /** Reads the file at the first call, to find its end and its highest sequence number. */
  synchronized void recover() throws IOException {
    if (recovered) {
      return;
    }
    if (EventReader.isIn(directory)) {
      InfoFile.read(directory);
      Redo.complete(directory);
      // Left by a process that ended while it compacted the file.
      Files.deleteIfExists(directory.resolve(NAME + Disk.UNFINISHED));
      try (FileChannel file =
          FileChannel.open(path(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
        recover(file);
      }
      Erasure.complete(path(), id);
    }
    recovered = true;
  }

  private void recover(FileChannel file) throws IOException {
    boolean isDamaged = readThrough(file);
    if ((isDamaged || id == 0) && correct(file, id == 0 ? 0 : placeOfKnownEnd(), file.size())) {
      isDamaged = readThrough(file);
    }
    if (whole < end && mayCut) {
      LOG.warn(
          "{}: truncating {} bytes of an incomplete event at the end of the file",
          path(),
          end - whole);
      file.truncate(whole);
      file.force(true);
      end = whole;
    } else if (isDamaged) {
      LOG.warn("{} is damaged", path());
    }
    hasDamagedEnds = id == 0 || whole < end;
  }

  /** Repairs frames with one wrong byte; returns whether there were any. */
  private boolean correct(FileChannel file, long from, long to) throws IOException {
    int corrected = FileCheck.correct(file, from, to);
    if (corrected > 0) {
      LOG.warn("{}: corrected single-byte errors in {} frames", path(), corrected);
    }
    return corrected > 0;
  }

  /** Reads the file; returns whether it is damaged or ends with an unfinished event. */
  private boolean readThrough(FileChannel file) throws IOException {
    id = EventReader.idOf(file);
    known = KnownEnd.read(directory, id, file.size());
    whole = placeOfKnownEnd();
    long seen = known.map(KnownEnd::highest).orElse(0L);
    highest = seen;
    deletedTo = known.map(KnownEnd::deletedTo).orElse(0L);
    boolean isDamaged = false;
    EventReader events = new EventReader(file, whole, file.size());
    while (events.next()) {
      events.deletion().ifPresent(this::apply);
      seen = events.event().map(Trailer::sequenceNumber).orElse(seen);
      if (events.event().map(Trailer::following).orElse(0) == 0) {
        whole = events.end();
        highest = Math.max(highest, seen);
      }
      isDamaged |= events.state() != State.WHOLE;
    }
    end = Math.max(FIRST, file.size());
    return isDamaged || whole < end;
  }

  private long placeOfKnownEnd() {
    return known.map(KnownEnd::place).orElse((long) FIRST);
  }

  private void apply(Deletion deletion) {
    deletedTo = Math.max(deletedTo, deletion.to());
    highest = Math.max(highest, deletion.highest());
  }

  /** Returns a place before all events from a sequence number on. */
  long placeBefore(long sequenceNumber) {
    return known
        .filter(end -> end.id() == id && end.highest() < sequenceNumber)
        .map(KnownEnd::place)
        .orElse((long) FIRST);
  }

  /** Repairs a part that the start did not read, or that was damaged since; whether it could. */
  synchronized boolean correct(long from, long to) throws IOException {
    try (FileChannel file =
        FileChannel.open(path(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      return correct(file, from, to);
    }
  }

  /** Stores the end of the file, so that the next start need not read it from its beginning. */
  void noteEnd(long sequenceNumber) {
    try {
      if (exists() && highest == sequenceNumber) {
        new KnownEnd(id, end, highest, deletedTo).write(directory);
      }
    } catch (IOException e) {
      // Only the speed of the next start depends on it.
      LOG.warn("could not save the recovery point of {}: {}", path(), e.toString());
    }
  }

  void create() throws IOException {
    if (exists()) {
      return;
    }
    Files.createDirectories(directory);
    InfoFile.write(directory, Map.of("persistenceId", persistenceId));
    long fresh = freshId();
    Disk.replace(path(), EventReader.firstFrame(fresh));
    Disk.forceDirectory(directory.toAbsolutePath().getParent());
    id = fresh;
    end = FIRST;
  }

  private static long freshId() {
    return ThreadLocalRandom.current().nextLong() | 1;
  }

  /** Writes events at {@code place}, the end of the file, which does not move after a failure. */
  void append(long place, ByteBuffer bytes, long lastSequenceNumber) throws IOException {
    write(place, bytes);
    highest = Math.max(highest, lastSequenceNumber);
  }

  void append(long place, ByteBuffer bytes, Deletion deletion) throws IOException {
    write(place, bytes);
    apply(deletion);
  }

  private synchronized void write(long place, ByteBuffer bytes) throws IOException {
    if (place != end) {
      throw new IllegalStateException(path() + " ends at " + end + ", not at " + place);
    }
    int length = bytes.remaining();
    dirty = true;
    try {
      Disk.writeAll(channel(), end, bytes);
    } catch (IOException e) {
      tryToCutOff(e);
      throw e;
    }
    end += length;
  }

  /** Tries to cut off a partial write; otherwise the next write or the next start removes it. */
  private void tryToCutOff(IOException failure) {
    try {
      channel().truncate(end);
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }

  synchronized void overwrite(Patch patch) throws IOException {
    recover();
    patch.writeTo(path(), id, end);
  }

  synchronized void erase(long file, List<ErasedPlace> places) throws IOException {
    if (file != id) {
      throw new IOException(path() + " was replaced while it was read");
    }
    Erasure.run(path(), id, places);
  }

  /** Closes the file, and runs a step that moves or deletes it. The next event creates it again. */
  void leave(Committer.Step step) throws IOException {
    close();
    synchronized (this) {
      try {
        step.run();
      } finally {
        recovered = false;
        id = 0;
        end = 0;
        hasDamagedEnds = false;
        highest = 0;
        deletedTo = 0;
        known = Optional.empty();
      }
    }
  }

  private FileChannel channel() throws IOException {
    if (channel == null || !channel.isOpen()) {
      channel = FileChannel.open(path(), StandardOpenOption.READ, StandardOpenOption.WRITE);
    }
    return channel;
  }

  /** Syncs the written data to the disk. Writes may continue meanwhile. */
  void force() throws IOException {
    synchronized (forcing) {
      long upTo = end;
      FileChannel written;
      synchronized (this) {
        if (isDoubtful) {
          throw new IOException(
              "an fsync of " + path() + " failed, and the data has not been rewritten yet");
        }
        if (!dirty) {
          return;
        }
        dirty = false;
        written = channel();
      }
      try {
        written.force(false);
        synced = upTo;
      } catch (IOException e) {
        synchronized (this) {
          dirty = true;
          isDoubtful = true;
        }
        throw e;
      }
    }
  }

  /** Writes again what a failed fsync may have lost, as the operating system still has it. */
  synchronized void writeAgain() throws IOException {
    if (isDoubtful) {
      Disk.writeAgain(channel(), synced, end);
      isDoubtful = false;
    }
  }

  /** Notes that the data was written again after a failed fsync. */
  synchronized void wasWrittenAgain() {
    isDoubtful = false;
  }

  /** Syncs and closes the file; the next write opens it again. */
  void close() throws IOException {
    synchronized (forcing) {
      force();
      synchronized (this) {
        if (channel != null) {
          channel.close();
          channel = null;
          synced = 0;
        }
      }
    }
  }

  /** Drops deleted events if they are most of the file. Readers may still use the old file. */
  void compact() throws IOException {
    if (deletedTo < highest && end < WORTH_COMPACTING) {
      return;
    }
    try (FileChannel file = FileChannel.open(path(), StandardOpenOption.READ)) {
      Compaction compaction = Compaction.of(file, end, deletedTo, highest);
      if (compaction.isPossible() && compaction.bytes() < end / 2) {
        close();
        replace(compaction, file);
      }
    }
  }

  private synchronized void replace(Compaction compaction, FileChannel file) throws IOException {
    Path fresh = directory.resolve(NAME + Disk.UNFINISHED);
    long freshId = freshId();
    Disk.write(
        fresh,
        out -> {
          Disk.writeAll(out, 0, ByteBuffer.wrap(EventReader.firstFrame(freshId)));
          compaction.copy(file, out, FIRST, new Deletion(deletedTo, highest));
        });
    long freshEnd = Files.size(fresh);
    Files.move(fresh, path(), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    id = freshId;
    end = freshEnd;
    hasDamagedEnds = false;
    Disk.forceDirectory(directory);
  }
}
