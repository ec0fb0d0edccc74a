package dev.ringo.journal;

import dev.ringo.format.file.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * The write-ahead log of all data files: one write and one fsync for many files. After a crash, its
 * records are replayed into the data files. These are the redo records of ARIES (Mohan et al.,
 * 1992), reduced to what append-only files need.
 *
 * <p>Two segment files alternate. While one receives records, the data files named in the other are
 * synced. They shrink only for an erasure, because an fsync costs less if the length of a file
 * stays the same. Used by one thread, the committer.
 *
 * <pre>
 *   commit-0  | generation 7, records ...          |   receives records
 *   commit-1  | generation 6, records ... | old ... |   its data files are synced, or soon will be
 * </pre>
 *
 * <p>A large batch bypasses the log, so that it is written once: a <i>direct write</i> syncs the
 * data file instead. A crash may tear it, which recovery must not take for damage. So a file gets
 * direct writes only after a {@linkplain CommitRecord#marker marker} in the active segment is
 * durable. Another marker follows each of them, and is synced with the next record.
 */
final class CommitLog implements AutoCloseable {

  private static final class Segment {
    final FileChannel channel;
    final Set<DataFile> written = new HashSet<>();

    /** The files that have a durable marker here, and their ids at that time. */
    final Map<DataFile, Long> marked = new HashMap<>();

    CompletableFuture<Void> synced = CompletableFuture.completedFuture(null);

    Segment(FileChannel channel) {
      this.channel = channel;
    }
  }

  /** Size of each write when a segment is zeroed. */
  private static final int ZERO_FILL_BYTES = 256 * 1024;

  private static final int MAX_RELEASED_FILES = 32;

  /** Below this size, a second write costs less than the fsync of a file that grows. */
  static final int MIN_DIRECT_BYTES = 64 * 1024;

  /** The first bytes of an empty segment. Zeros could be a lost sector, with records behind it. */
  private static final byte[] INVALIDATED = "empty".getBytes(StandardCharsets.US_ASCII);

  private final Path root;
  private final HighWaterMarks marks;
  private final long limit;
  private final Executor checkpointer;
  private final List<Segment> segments;
  private int active;
  private long generation;
  private long end;
  private boolean hasFailed;

  /** The number of files with records in the log that were released since the last switch. */
  private int releasedFiles;

  private volatile boolean hasDirectWrites;

  /**
   * The number of switches until no segment has the record of a failed write. Its replay would
   * overwrite the direct write that has taken its place.
   */
  private int switchesUntilClean;

  private CommitLog(
      Path root,
      HighWaterMarks marks,
      long limit,
      Executor checkpointer,
      List<Segment> segments,
      long generation) {
    this.root = root;
    this.marks = marks;
    this.limit = limit;
    this.checkpointer = checkpointer;
    this.segments = segments;
    this.generation = generation;
  }

  /** Replays missing records into the data files, then opens the log. */
  static CommitLog open(Path root, HighWaterMarks marks, long limit, Executor checkpointer)
      throws IOException {
    boolean isClean = Redo.run(root, marks);
    Segment first = new Segment(openSegment(root, 0));
    Segment second = new Segment(openSegment(root, 1));
    Disk.forceDirectory(root);
    long firstGeneration = Redo.generationOf(first.channel);
    long secondGeneration = Redo.generationOf(second.channel);
    // Reuse the older segment first: it may contain failed writes that records in the newer one
    // supersede.
    List<Segment> segments =
        secondGeneration < firstGeneration ? List.of(second, first) : List.of(first, second);
    invalidate(segments.get(0).channel);
    // Above any generation of which an interrupted start may have left incomplete records.
    long last = Math.max(firstGeneration, secondGeneration);
    // The random part keeps it apart from these even if the clock was set back.
    long generation =
        Math.max(last, System.currentTimeMillis() << 10)
            + ThreadLocalRandom.current().nextInt(1, 1 << 20);
    CommitLog log = new CommitLog(root, marks, limit, checkpointer, segments, generation);
    log.switchesUntilClean = isClean ? 0 : 1;
    return log;
  }

  static FileChannel openSegment(Path root, int number) throws IOException {
    return FileChannel.open(
        Redo.pathOf(root, number),
        StandardOpenOption.CREATE,
        StandardOpenOption.READ,
        StandardOpenOption.WRITE);
  }

  /** Allows markers and direct writes, which release 0.2.0 cannot recover. Thread-safe. */
  void enableDirectWrites() {
    hasDirectWrites = true;
  }

  private boolean isWorthDirectWrite(CommitRecord record) {
    return hasDirectWrites && record.bytes().remaining() >= MIN_DIRECT_BYTES;
  }

  /** Whether the bytes of a record may be synced in their data file instead of being appended. */
  boolean allowsDirectWrite(CommitRecord record) {
    return isWorthDirectWrite(record)
        && switchesUntilClean == 0
        && Objects.equals(segments.get(active).marked.get(record.file()), record.file().id());
  }

  /** Must be called when a write has failed whose record may be in the log. */
  void onFailedWrite() {
    switchesUntilClean = segments.size();
  }

  /** Writes a marker at the end of each file, without an fsync. */
  void mark(Collection<DataFile> files) throws IOException {
    write(files.stream().map(file -> CommitRecord.marker(file, file.end())).toList(), false);
  }

  /** Writes and syncs records. After an exception, they may or may not be on the disk. */
  void append(List<CommitRecord> records) throws IOException {
    List<CommitRecord> markers =
        records.stream()
            .filter(this::isWorthDirectWrite)
            .map(record -> CommitRecord.marker(record.file(), record.offset()))
            .toList();
    write(Stream.concat(markers.stream(), records.stream()).toList(), true);
    markers.forEach(it -> segments.get(active).marked.put(it.file(), it.file().id()));
  }

  private void write(List<CommitRecord> records, boolean syncs) throws IOException {
    ByteBuffer[] bytes =
        records.stream().flatMap(record -> record.encode(generation)).toArray(ByteBuffer[]::new);
    long length = 0;
    for (ByteBuffer part : bytes) {
      length += part.remaining();
    }
    if (hasFailed || (end > 0 && end + length > limit)) {
      switchSegment();
      write(records, syncs);
      return;
    }
    // A failed write may leave whole records, so the next one needs a higher generation.
    hasFailed = true;
    Segment segment = segments.get(active);
    records.forEach(record -> segment.written.add(record.file()));
    segment.channel.position(end);
    long written = 0;
    while (written < length) {
      written += segment.channel.write(bytes);
    }
    if (syncs) {
      segment.channel.force(false);
    }
    end += length;
    hasFailed = false;
  }

  /**
   * Records that a file is no longer in use. A start opens and syncs every file that the log names,
   * so the segments are switched early when many such files have accumulated.
   */
  void onReleased(DataFile file) throws IOException {
    if (segments.stream().anyMatch(segment -> segment.written.contains(file))) {
      releasedFiles++;
    }
    if (releasedFiles >= MAX_RELEASED_FILES && segments.get(1 - active).synced.isDone()) {
      switchSegment();
    }
  }

  private void switchSegment() throws IOException {
    int other = 1 - active;
    Segment next = segments.get(other);
    awaitSynced(next);
    invalidate(next.channel);
    next.written.clear();
    next.marked.clear();
    switchesUntilClean = Math.max(0, switchesUntilClean - 1);
    Segment full = segments.get(active);
    Set<DataFile> files = Set.copyOf(full.written);
    full.synced = CompletableFuture.runAsync(() -> forceAll(files), checkpointer);
    active = other;
    releasedFiles = 0;
    generation++;
    end = 0;
    hasFailed = false;
  }

  /** Empties segment 0 or 1 once its data files are synced. Records go to the other meanwhile. */
  CompletableFuture<Void> clear(int number) throws IOException {
    Segment full = segments.get(number);
    if (number == active) {
      switchSegment();
    } else if (full.synced.isCompletedExceptionally()) {
      awaitSynced(full);
    }
    full.synced = full.synced.thenRunAsync(() -> erase(full.channel), checkpointer);
    return full.synced;
  }

  /** Makes a segment count as empty, whatever else it contains. Takes no more space. */
  private static void invalidate(FileChannel segment) throws IOException {
    int length = (int) Math.min(Disk.SECTOR_BYTES, segment.size());
    Disk.writeAll(segment, 0, ByteBuffer.wrap(Arrays.copyOf(INVALIDATED, length)));
    segment.force(false);
  }

  static boolean isInvalidated(FileChannel segment) throws IOException {
    return Arrays.equals(Disk.read(segment, 0, INVALIDATED.length), INVALIDATED);
  }

  /**
   * Zeroes a segment, so that its freed blocks contain no values, and truncates it, so that the
   * next erasure zeroes only what was written since.
   */
  static void erase(FileChannel segment) {
    try {
      invalidate(segment);
      long size = segment.size();
      for (long offset = Disk.SECTOR_BYTES; offset < size; offset += ZERO_FILL_BYTES) {
        int length = (int) Math.min(ZERO_FILL_BYTES, size - offset);
        Disk.writeAll(segment, offset, ByteBuffer.allocate(length));
      }
      // Truncation would discard zeros that are only in the page cache.
      segment.force(false);
      segment.truncate(0);
      segment.force(true);
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  /**
   * Waits for a segment's data files to be synced. Rewrites them if an fsync failed, as it may have
   * lost data.
   */
  private void awaitSynced(Segment segment) throws IOException {
    try {
      segment.synced.join();
    } catch (CompletionException e) {
      Redo.rewriteAll(root);
      segments.forEach(each -> each.written.forEach(DataFile::markRewritten));
      segment.synced = CompletableFuture.completedFuture(null);
    }
  }

  /** Syncs data files and then their marks, which outlast the records. */
  private void forceAll(Set<DataFile> files) {
    for (DataFile file : files) {
      try {
        file.force();
      } catch (IOException e) {
        throw new CompletionException(e);
      }
    }
    marks.sync();
  }

  @Override
  public void close() throws IOException {
    for (Segment segment : segments) {
      segment.channel.close();
    }
  }
}
