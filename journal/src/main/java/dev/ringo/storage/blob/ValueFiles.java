package dev.ringo.storage.blob;

import dev.ringo.format.EntryId;
import dev.ringo.format.ExternalValue;
import dev.ringo.format.file.Disk;
import dev.ringo.format.file.FileAccess;
import dev.ringo.format.file.StoredValue;
import dev.ringo.journal.FileJournal;
import dev.ringo.ring.ChunkId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The files of a node's large values. A file gets the name of its value only when it is complete,
 * checked and on the disk. Thread-safe.
 *
 * <pre>
 *   NODE/incoming/value-...                 received by this node's gateway, for copies to pull
 *   NODE/rdomain-CHUNKID/value-...          belongs to the node's copy of the chunk
 *   NODE/rdomain-CHUNKID/value-....part     incomplete
 * </pre>
 */
public final class ValueFiles {

  static final String INCOMING = "incoming";
  static final String PART = ".part";

  /** Free bytes that values leave for the logs of copies, as a full disk would take no entry. */
  public static final long RESERVE = 64 * 1024 * 1024;

  private static final int MOST_ERASED = 10_000;

  /** Gives a file its name; if this fails, or returns false, the file has none. */
  public interface Naming {
    boolean run() throws IOException;
  }

  private final Path root;
  private final FileAccess access;

  /** Files whose names may not be on the disk yet. */
  private final Set<Path> unsettled = ConcurrentHashMap.newKeySet();

  /** The files of the latest erased values. A check that began before must not mend them. */
  private final Set<Path> erased = new LinkedHashSet<>();

  /** Directories in which an entry was erased whose value is not known. */
  private final Set<Path> toClean = ConcurrentHashMap.newKeySet();

  public ValueFiles(Path root) {
    this(root, new FileAccess());
  }

  public ValueFiles(Path root, FileAccess access) {
    this.root = root;
    this.access = access;
  }

  /** Writes the file names to the disk that the previous process may have left in memory. */
  public void settle() throws IOException {
    for (Path directory : chunkDirectories()) {
      access.forceDirectory(directory);
    }
    access.forceDirectory(root);
  }

  /** Deletes the values that the previous process was receiving, as their clients are gone. */
  public void clearIncoming() throws IOException {
    Files.createDirectories(incoming());
    for (Path file : valuesIn(incoming())) {
      Files.deleteIfExists(file);
    }
  }

  public Path incoming() {
    return root.resolve(INCOMING);
  }

  public Path directoryOf(ChunkId chunk) {
    return root.resolve(chunk.directoryName());
  }

  public Path fileOf(ChunkId chunk, String name) {
    return directoryOf(chunk).resolve(checked(name));
  }

  /** Returns the path that a value's file has as long as it is incomplete. */
  public static Path partOf(Path file) {
    return file.resolveSibling(file.getFileName() + PART);
  }

  public Path incoming(String name) {
    return incoming().resolve(checked(name));
  }

  /** Checks a name, as names come from other nodes and from files. */
  private static String checked(String name) {
    if (!ExternalValue.isName(name)) {
      throw new IllegalArgumentException("invalid file name of a large value: " + name);
    }
    return name;
  }

  /** Opens the incomplete file of a chunk's value, or creates it. */
  public PartFile openPart(ChunkId chunk, ExternalValue value) throws IOException {
    Path file = fileOf(chunk, value.name());
    keep(partOf(file));
    return PartFile.open(access, file, value);
  }

  /** Refreshes the time of an incomplete file, so that it is not deleted as a leftover. */
  private synchronized void keep(Path part) throws IOException {
    if (Files.exists(part)) {
      Files.setLastModifiedTime(part, FileTime.from(Instant.now()));
    }
  }

  /** Fails if some bytes of values would take the room that appends need. */
  public void checkRoomFor(long bytes) throws IOException {
    if (bytes > 0 && access.usableBytes(root) - bytes < RESERVE) {
      throw new IOException("not enough disk space for " + bytes + " bytes of values");
    }
  }

  /** Creates the file of a value that this node is about to receive. */
  public IncomingValue receive(EntryId id) throws IOException {
    return IncomingValue.create(this, id);
  }

  /**
   * Gives a file its name, and returns whether it has it now. The file counts as missing until the
   * name is on the disk.
   */
  public boolean name(Path file, Naming naming) throws IOException {
    boolean isNew = unsettled.add(file);
    boolean isNamed = false;
    try {
      isNamed = naming.run();
    } finally {
      if (!isNamed && isNew) {
        unsettled.remove(file);
      }
    }
    if (!isNamed) {
      return false;
    }
    try {
      access.forceDirectory(file.getParent());
    } catch (IOException e) {
      // If the file cannot be deleted either, it still counts as missing.
      Files.deleteIfExists(file);
      unsettled.remove(file);
      throw e;
    }
    unsettled.remove(file);
    return true;
  }

  /** Gives a file that is on the disk another name; returns false if that is not possible here. */
  public boolean link(Path file, Path received) throws IOException {
    return name(file, () -> access.link(file, received));
  }

  /** Whether the node has a chunk's value, complete. If so, it stays for half an hour at least. */
  public synchronized boolean holds(ChunkId chunk, ExternalValue value) {
    Path file = fileOf(chunk, value.name());
    if (unsettled.contains(file)) {
      return false;
    }
    try {
      BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class);
      if (found.size() != value.length() || unsettled.contains(file)) {
        return false;
      }
      if (found
          .lastModifiedTime()
          .toInstant()
          .isBefore(Instant.now().minus(UnusedValueCleaner.AGE.dividedBy(2)))) {
        Files.setLastModifiedTime(file, FileTime.from(Instant.now()));
      }
      return true;
    } catch (NoSuchFileException | NotDirectoryException e) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether the node has a chunk's value, without damage. */
  public boolean isIntact(ChunkId chunk, ExternalValue value) throws IOException {
    return new StoredValue(access, directoryOf(chunk), value).damage().isEmpty();
  }

  /**
   * Renames the file of a damaged value as incomplete, so that a pull replaces its wrong blocks. No
   * pull of the value may be under way.
   */
  public void setAside(ChunkId chunk, ExternalValue value) throws IOException {
    Path file = fileOf(chunk, value.name());
    if (Files.exists(file)) {
      Files.move(
          file, partOf(file), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
  }

  /** Deletes a file whose time is before {@code than}; returns whether it did. */
  synchronized boolean deleteIfOlder(Path file, Instant than) throws IOException {
    return Files.exists(file)
        && Files.getLastModifiedTime(file).toInstant().isBefore(than)
        && Files.deleteIfExists(file);
  }

  /**
   * Returns some bytes of a value. If the node has no complete file, they are from an incomplete
   * one, and may be wrong. No other node may have the right ones.
   */
  public Block readBlock(ChunkId chunk, List<ChunkId> alsoIn, String name, long from, int maxBytes) throws IOException {
    int length = Math.max(0, Math.min(maxBytes, ExternalValue.BLOCK_BYTES));
    List<Path> copies = new ArrayList<>();
    copies.add(fileOf(chunk, name));
    alsoIn.forEach(other -> copies.add(fileOf(other, name)));
    List<Path> parts = copies.stream().map(ValueFiles::partOf).toList();
    copies.add(incoming(name));
    byte[] bytes = read(copies, from, length);
    return bytes.length > 0
        ? new Block(bytes, false)
        : new Block(read(parts, from, length), true);
  }

  /** Bytes of a blob; {@code partial} if they are from an incomplete file and may be wrong. */
  public record Block(byte[] bytes, boolean partial) {}

  /** Returns some bytes of the first file that has them. */
  private byte[] read(List<Path> files, long from, int length) throws IOException {
    byte[] bytes = {};
    for (Iterator<Path> next = files.iterator(); bytes.length == 0 && next.hasNext(); ) {
      bytes = read(next.next(), from, length);
    }
    return bytes;
  }

  private byte[] read(Path file, long from, int length) throws IOException {
    try (FileChannel channel = access.open(file, StandardOpenOption.READ)) {
      byte[] bytes = Disk.read(channel, from, length);
      return bytes.length == length ? bytes : new byte[0];
    } catch (NoSuchFileException e) {
      return new byte[0];
    }
  }

  public static List<Path> valuesIn(Path directory) throws IOException {
    List<Path> files = new ArrayList<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, "value-*")) {
        found.forEach(files::add);
      }
    }
    return files;
  }

  /** Deletes a value of a chunk, whose entry is erased. */
  public void delete(ChunkId chunk, String name) {
    synchronized (erased) {
      if (erased.add(fileOf(chunk, name)) && erased.size() > MOST_ERASED) {
        erased.remove(erased.iterator().next());
      }
    }
    try {
      Files.deleteIfExists(fileOf(chunk, name));
      Files.deleteIfExists(partOf(fileOf(chunk, name)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether a value is among the latest that {@link #delete} has deleted. */
  public boolean isErased(ChunkId chunk, String name) {
    synchronized (erased) {
      return erased.contains(fileOf(chunk, name));
    }
  }

  /** Makes the next cleaning compare all old values of a chunk with its entries. */
  public void cleanAgain(ChunkId chunk) {
    toClean.add(directoryOf(chunk));
  }

  /** Whether {@link #cleanAgain} was called for a directory since the last call of this method. */
  boolean takeCleanAgain(Path directory) {
    return toClean.remove(directory);
  }

  /** Deletes the values of a closed chunk that none of its entries needs. */
  public void keepNeeded(ChunkId chunk, UnusedValueCleaner.Names names) throws IOException {
    List<Path> values = valuesIn(directoryOf(chunk));
    Set<String> needed = values.isEmpty() ? Set.of() : names.in(directoryOf(chunk));
    for (Path file : values) {
      if (!needed.contains(UnusedValueCleaner.nameIn(file))) {
        Files.deleteIfExists(file);
      }
    }
  }

  /**
   * Whether an unreadable copy of a chunk was put aside. Its values stay in the directory of the
   * next copy, which needs them and may not have all entries yet: no other node may have them.
   */
  public static boolean areOfCopyAside(Path directory) throws IOException {
    String chunk = directory.getFileName().toString().substring(ChunkId.DIRECTORY_PREFIX.length());
    try (DirectoryStream<Path> aside =
        Files.newDirectoryStream(directory.getParent(), FileJournal.ASIDE + chunk + ".*")) {
      return aside.iterator().hasNext();
    }
  }

  /** Deletes all values of a chunk whose copy here was dropped, if no other copy is put aside. */
  public void erase(ChunkId chunk) {
    try {
      if (areOfCopyAside(directoryOf(chunk))) {
        return;
      }
      for (Path file : valuesIn(directoryOf(chunk))) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<Path> chunkDirectories() throws IOException {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> directories =
        Files.newDirectoryStream(root, ChunkId.DIRECTORY_PREFIX + "*")) {
      directories.forEach(found::add);
    }
    return found;
  }
}
