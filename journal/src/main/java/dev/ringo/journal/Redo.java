package dev.ringo.journal;

import dev.ringo.format.file.Disk;
import dev.ringo.format.file.EventReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The recovery from a commit log, which writes the log's records to the data files. If the disk
 * cannot write one of them, its records are kept in a file of their own, and its recovery tries
 * again.
 */
final class Redo implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Redo.class);

  /** Most data files that are open at the same time. The log may name all files of a node. */
  private static final int MOST_OPEN = 500;

  /** Prefix of files with records for the data file in the directory that the rest names. */
  static final String KEPT = "commit.";

  private static final class Target {
    final Path file;
    final long id;
    long end;

    /** The end of all that was written, also of what failed and was overwritten in part. */
    long farthest;

    Target(Path file, long id) {
      this.file = file;
      this.id = id;
    }
  }

  private record Found(
      long generation, long id, long place, String name, ByteBuffer bytes, long end) {}

  private interface Use {
    /** Uses a record, which begins at {@code start} in the log. */
    void accept(FileChannel log, long start, Found record) throws IOException;
  }

  private final Path root;
  private final boolean rewrite;
  private final Map<String, Target> targets = new HashMap<>();
  private final Map<Path, FileChannel> open = new HashMap<>();

  /** Names of the directories whose data file cannot be written. */
  private final Set<String> failed = new HashSet<>();

  private long changedBytes;

  /**
   * @param rewrite whether to write also records that the data files have already
   */
  private Redo(Path root, boolean rewrite) {
    this.root = root;
    this.rewrite = rewrite;
  }

  static Path pathOf(Path root, int number) {
    return root.resolve("commit-" + number);
  }

  /** Writes the records of both log files, the older first, after those kept from before. */
  static void run(Path root) throws IOException {
    try (Redo redo = new Redo(root, false)) {
      for (String name : redo.kept()) {
        redo.attempt(name, () -> complete(root.resolve(name)));
      }
      redo.forEach(redo::write);
      redo.finish();
      for (String name : redo.failed) {
        redo.keep(name);
      }
    }
  }

  /** Writes all records again after a failed fsync, because some may not be on the disk. */
  static void runAgain(Path root) throws IOException {
    try (Redo redo = new Redo(root, true)) {
      redo.failed.addAll(redo.kept());
      redo.forEach(redo::write);
      for (Target target : redo.targets.values()) {
        redo.open(target.file).force(false);
      }
    }
  }

  /** Writes the records that are kept for the data file in a directory, if there are any. */
  static void complete(Path directory) throws IOException {
    Path kept = keptFor(directory);
    if (Files.notExists(kept)) {
      return;
    }
    Path root = directory.toAbsolutePath().getParent();
    try (Redo redo = new Redo(root, true);
        FileChannel log = FileChannel.open(kept, StandardOpenOption.READ)) {
      forEach(log, false, redo::write);
      redo.finish();
    }
    Files.delete(kept);
    // They must not come back after the loss of power, as they may have entries erased since.
    Disk.forceDirectory(root);
  }

  /** Deletes the records that are kept for a directory, as its data file was put aside. */
  static void forget(Path directory) throws IOException {
    Files.deleteIfExists(keptFor(directory));
  }

  private static Path keptFor(Path directory) {
    return directory.resolveSibling(KEPT + directory.getFileName());
  }

  /** Returns the names of the directories for which records are kept. */
  private List<String> kept() throws IOException {
    try (Stream<Path> files = Files.list(root)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.startsWith(KEPT) && !name.endsWith(Disk.UNFINISHED))
          .map(name -> name.substring(KEPT.length()))
          .toList();
    }
  }

  /** Keeps the records for a directory. If there are some from before, they are all. */
  private void keep(String name) throws IOException {
    Path kept = keptFor(root.resolve(name));
    if (Files.notExists(kept)) {
      Disk.replace(
          kept,
          out ->
              forEach(
                  (log, start, record) -> {
                    if (record.name().equals(name)) {
                      byte[] bytes = Disk.read(log, start, (int) (record.end() - start));
                      Disk.writeAll(out, out.size(), ByteBuffer.wrap(bytes));
                    }
                  }));
    }
  }

  /** Passes on the records of both log files, the older first. */
  private void forEach(Use use) throws IOException {
    try (FileChannel first = CommitLog.openHalf(root, 0);
        FileChannel second = CommitLog.openHalf(root, 1)) {
      boolean isFirstOlder = generationOf(first) < generationOf(second);
      forEach(isFirstOlder ? first : second, true, use);
      forEach(isFirstOlder ? second : first, true, use);
    }
  }

  /** The generation of a half; 0 if that is empty. */
  static long generationOf(FileChannel log) throws IOException {
    Found first = read(log, 0);
    return first == null ? 0 : first.generation();
  }

  /**
   * @param isHalf whether records of earlier generations, which are obsolete, may follow the last
   */
  private static void forEach(FileChannel log, boolean isHalf, Use use) throws IOException {
    long generation = generationOf(log);
    long start = 0;
    for (Found record = read(log, 0);
        record != null && (!isHalf || record.generation() == generation);
        record = read(log, start)) {
      use.accept(log, start, record);
      start = record.end();
    }
  }

  /** Returns the record at a place; null if no whole record is there. */
  private static Found read(FileChannel channel, long place) throws IOException {
    ByteBuffer head =
        ByteBuffer.wrap(Disk.read(channel, place, CommitRecord.HEAD))
            .order(ByteOrder.LITTLE_ENDIAN);
    if (head.remaining() < CommitRecord.HEAD || head.getInt() != CommitRecord.MAGIC) {
      return null;
    }
    int expected = head.getInt();
    long generation = head.getLong();
    long id = head.getLong();
    long at = head.getLong();
    int nameLength = head.getInt();
    int length = head.getInt();
    long bodyAt = place + CommitRecord.HEAD;
    if (nameLength < 0 || length < 0 || bodyAt + nameLength + length > channel.size()) {
      return null;
    }
    ByteBuffer body = ByteBuffer.wrap(Disk.read(channel, bodyAt, nameLength + length));
    CRC32 crc = new CRC32();
    crc.update(head.position(CommitRecord.CRC_FROM));
    crc.update(body.duplicate());
    if ((int) crc.getValue() != expected) {
      return null;
    }
    byte[] name = new byte[nameLength];
    body.get(name);
    String file = new String(name, StandardCharsets.UTF_8);
    return new Found(generation, id, at, file, body.slice(), bodyAt + nameLength + length);
  }

  private void write(FileChannel log, long start, Found record) throws IOException {
    attempt(record.name(), () -> write(record));
  }

  /** Runs a step for a directory's data file. At a start, its failure does not concern others. */
  private void attempt(String name, Committer.Step step) throws IOException {
    if (failed.contains(name)) {
      return;
    }
    try {
      step.run();
    } catch (IOException e) {
      if (rewrite) {
        throw e;
      }
      LOG.error("could not replay the commit log into {}: {}", root.resolve(name), e.toString());
      failed.add(name);
    }
  }

  private void write(Found record) throws IOException {
    Target target = target(record.name());
    if (target == null || target.id != record.id()) {
      // The data file was replaced since, and the new one has all events to keep.
      return;
    }
    FileChannel channel = open(target.file);
    if (rewrite || !has(channel, record.place(), record.bytes())) {
      changedBytes += record.bytes().remaining();
      Disk.writeAll(channel, record.place(), record.bytes().duplicate());
    }
    target.end = record.place() + record.bytes().remaining();
    target.farthest = Math.max(target.farthest, target.end);
  }

  /** Whether a file has these bytes. If they cannot be read, writing them may heal the disk. */
  static boolean has(FileChannel file, long place, ByteBuffer bytes) {
    try {
      return ByteBuffer.wrap(Disk.read(file, place, bytes.remaining())).equals(bytes);
    } catch (IOException e) {
      return false;
    }
  }

  private Target target(String name) throws IOException {
    Target known = targets.get(name);
    Path file = root.resolve(name).resolve(DataFile.NAME);
    if (known != null || !EventReader.isIn(root.resolve(name))) {
      return known;
    }
    FileChannel channel = open(file);
    long id = EventReader.idOf(channel);
    if (id == 0 && FileCheck.correct(channel, 0, Math.min(channel.size(), DataFile.FIRST)) > 0) {
      id = EventReader.idOf(channel);
    }
    Target target = new Target(file, id);
    targets.put(name, target);
    return target;
  }

  private FileChannel open(Path file) throws IOException {
    FileChannel channel = open.get(file);
    if (channel == null) {
      if (open.size() == MOST_OPEN) {
        close();
      }
      channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
      open.put(file, channel);
    }
    return channel;
  }

  private void finish() throws IOException {
    for (Map.Entry<String, Target> target : targets.entrySet()) {
      attempt(target.getKey(), () -> finish(target.getValue()));
    }
    if (changedBytes > 0) {
      LOG.info("replayed {} bytes from the commit log", changedBytes);
    }
  }

  /**
   * Cuts off data that the log does not have: its write was begun and never acknowledged. Keeps a
   * whole event, because then the log is damaged.
   */
  private void finish(Target target) throws IOException {
    FileChannel channel = open(target.file);
    long size = channel.size();
    if (target.end > 0 && size > target.end) {
      if (size > target.farthest && new EventReader(channel, target.end, size).next()) {
        LOG.warn("keeping events that are in a data file but missing from the commit log");
      } else {
        channel.truncate(target.end);
      }
    }
    // Includes data that was there already, because it may not be on the disk yet.
    channel.force(true);
  }

  @Override
  public void close() throws IOException {
    for (FileChannel channel : open.values()) {
      channel.close();
    }
    open.clear();
  }
}
