package dev.ringo.journal;

import dev.ringo.format.file.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * The write-ahead log of all data files: one write and one fsync for many files. After a crash, its
 * records are written to the data files again. These are the redo records of ARIES (Mohan et al.,
 * 1992), reduced to what files need that are only appended to.
 *
 * <p>Two files take turns. While one receives records, the data files named in the other are
 * synced. Neither ever gets shorter, because an fsync costs less if the length of a file stays the
 * same. Used by one thread, the committer.
 *
 * <pre>
 *   commit-0  | generation 7, records ...          |   receives records
 *   commit-1  | generation 6, records ... | old ... |   its data files are synced, or soon will be
 * </pre>
 */
final class CommitLog implements AutoCloseable {

  private static final class Half {
    final FileChannel channel;
    final Set<DataFile> written = new HashSet<>();
    CompletableFuture<Void> onDisk = CompletableFuture.completedFuture(null);

    Half(FileChannel channel) {
      this.channel = channel;
    }
  }

  /** Bytes that one write overwrites. */
  private static final int ZEROS = 256 * 1024;

  private final Path root;
  private final long limit;
  private final Executor checkpointer;
  private final List<Half> halves;
  private int active;
  private long generation;
  private long end;
  private boolean hasFailed;

  private CommitLog(
      Path root, long limit, Executor checkpointer, List<Half> halves, long generation) {
    this.root = root;
    this.limit = limit;
    this.checkpointer = checkpointer;
    this.halves = halves;
    this.generation = generation;
  }

  /** Writes the log's records to the data files that lack them, and then opens the log. */
  static CommitLog open(Path root, long limit, Executor checkpointer) throws IOException {
    Redo.run(root);
    Half first = new Half(openHalf(root, 0));
    Half second = new Half(openHalf(root, 1));
    Disk.forceDirectory(root);
    long firstGeneration = Redo.generationOf(first.channel);
    long secondGeneration = Redo.generationOf(second.channel);
    // The older one is used first: it may have writes that failed, and the newer one those that
    // took their places.
    List<Half> halves =
        secondGeneration < firstGeneration ? List.of(second, first) : List.of(first, second);
    empty(halves.get(0).channel);
    // Above any generation of which an interrupted start may have left incomplete records.
    long last = Math.max(firstGeneration, secondGeneration);
    long generation = Math.max(last + 1, System.currentTimeMillis() << 10);
    return new CommitLog(root, limit, checkpointer, halves, generation);
  }

  static FileChannel openHalf(Path root, int number) throws IOException {
    return FileChannel.open(
        Redo.pathOf(root, number),
        StandardOpenOption.CREATE,
        StandardOpenOption.READ,
        StandardOpenOption.WRITE);
  }

  /** Writes and syncs records. After an exception, they may or may not be on the disk. */
  void append(List<CommitRecord> records) throws IOException {
    ByteBuffer[] bytes =
        records.stream().flatMap(record -> record.encoded(generation)).toArray(ByteBuffer[]::new);
    long length = 0;
    for (ByteBuffer part : bytes) {
      length += part.remaining();
    }
    if (hasFailed || (end > 0 && end + length > limit)) {
      takeTheOtherHalf();
      append(records);
      return;
    }
    // A failed write may leave whole records, so the next one needs a higher generation.
    hasFailed = true;
    Half half = halves.get(active);
    records.forEach(record -> half.written.add(record.file()));
    half.channel.position(end);
    long written = 0;
    while (written < length) {
      written += half.channel.write(bytes);
    }
    half.channel.force(false);
    end += length;
    hasFailed = false;
  }

  private void takeTheOtherHalf() throws IOException {
    int other = 1 - active;
    Half next = halves.get(other);
    awaitOnDisk(next);
    empty(next.channel);
    next.written.clear();
    Half full = halves.get(active);
    Set<DataFile> files = Set.copyOf(full.written);
    full.onDisk = CompletableFuture.runAsync(() -> forceAll(files), checkpointer);
    active = other;
    generation++;
    end = 0;
    hasFailed = false;
  }

  /** Overwrites half 0 or 1 once its data files are synced. Records go to the other meanwhile. */
  CompletableFuture<Void> clear(int number) throws IOException {
    Half full = halves.get(number);
    if (number == active) {
      takeTheOtherHalf();
    } else if (full.onDisk.isCompletedExceptionally()) {
      awaitOnDisk(full);
    }
    full.onDisk = full.onDisk.thenRunAsync(() -> overwrite(full.channel), checkpointer);
    return full.onDisk;
  }

  /** Without its first record a half counts as empty, whatever else is still there. */
  private static void empty(FileChannel half) throws IOException {
    int length = (int) Math.min(CommitRecord.HEAD, half.size());
    Disk.writeAll(half, 0, ByteBuffer.allocate(length));
    half.force(false);
  }

  private static void overwrite(FileChannel half) {
    try {
      empty(half);
      long size = half.size();
      for (long place = 0; place < size; place += ZEROS) {
        int length = (int) Math.min(ZEROS, size - place);
        Disk.writeAll(half, place, ByteBuffer.allocate(length));
      }
      half.force(false);
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  /** Waits for a half's data files. Rewrites them if an fsync failed, as it may have lost data. */
  private void awaitOnDisk(Half half) throws IOException {
    try {
      half.onDisk.join();
    } catch (CompletionException e) {
      Redo.runAgain(root);
      halves.forEach(both -> both.written.forEach(DataFile::wasWrittenAgain));
      half.onDisk = CompletableFuture.completedFuture(null);
    }
  }

  private static void forceAll(Set<DataFile> files) {
    for (DataFile file : files) {
      try {
        file.force();
      } catch (IOException e) {
        throw new CompletionException(e);
      }
    }
  }

  @Override
  public void close() throws IOException {
    for (Half half : halves) {
      half.channel.close();
    }
  }
}
