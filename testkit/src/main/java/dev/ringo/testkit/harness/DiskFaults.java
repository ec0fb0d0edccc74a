package dev.ringo.testkit.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Breaks directories and sectors for the nodes that were started with {@link #injectInto}. A fault
 * takes effect at once, and outlasts restarts. Needs Linux and {@code cc}. Thread-safe.
 */
public final class DiskFaults {

  public static final int SECTOR_BYTES = 4096;

  // The layout and the codes of disk-faults.c.
  private static final int SLOTS = 64;
  private static final int SLOT_BYTES = 1024;
  private static final int SECTOR_TABLE_BYTES = 256 * 3 * Long.BYTES;
  private static final int IO_ERROR = -1;
  private static final int READ_ONLY = -2;
  private static final int HANG = -3;
  private static final int UNREADABLE = -4;
  private static final int NO_SYNC = -5;
  private static final int SLOW_READS = 1 << 30;

  private final Map<String, String> environment;
  private final MappedByteBuffer slots;
  private final LongBuffer sectors;
  private final List<Path> directories = new ArrayList<>();

  /** Compiles the library into an existing directory, unless that has it. */
  public DiskFaults(Path scratch) throws IOException {
    Path library = scratch.resolve("disk-faults.so").toAbsolutePath();
    Path control = scratch.resolve("disk-faults").toAbsolutePath();
    if (Files.notExists(library)) {
      SystemCommand.compile("/disk-faults.c", library, "-shared", "-fPIC");
    }
    try (RandomAccessFile file = new RandomAccessFile(control.toFile(), "rw")) {
      slots =
          file.getChannel()
              .map(
                  FileChannel.MapMode.READ_WRITE,
                  0,
                  (long) SLOTS * SLOT_BYTES + SECTOR_TABLE_BYTES);
    }
    slots.order(ByteOrder.nativeOrder());
    sectors =
        slots.slice(SLOTS * SLOT_BYTES, SECTOR_TABLE_BYTES).order(slots.order()).asLongBuffer();
    environment = Map.of("LD_PRELOAD", library.toString(), "DISK_FAULTS", control.toString());
  }

  public NodeSpec injectInto(NodeSpec spec) {
    return spec.withEnvironment(environment);
  }

  /** Fails reads, writes and syncs with EIO. */
  public void fail(Path directory) {
    set(directory, IO_ERROR);
  }

  /** Fails only direct reads with EIO, as if the page cache served all others. */
  public void failUncachedReads(Path directory) {
    set(directory, UNREADABLE);
  }

  /** Fails writes and syncs with EROFS. */
  public void makeReadOnly(Path directory) {
    set(directory, READ_ONLY);
  }

  /** Blocks writes and syncs until the fault is changed. */
  public void hang(Path directory) {
    set(directory, HANG);
  }

  public void delaySyncs(Path directory, Duration delay) {
    set(directory, Math.toIntExact(delay.toMillis()));
  }

  /** Delays each read, also from the page cache. Memory mappings are not affected. */
  public void delayReads(Path directory, Duration delay) {
    set(directory, SLOW_READS | Math.toIntExact(delay.toMillis()));
  }

  /** Makes syncs succeed without any effect, as if the code had none. */
  public void skipSyncs(Path directory) {
    set(directory, NO_SYNC);
  }

  public void heal(Path directory) {
    set(directory, 0);
  }

  /**
   * Fails reads and partial writes of the sector around a byte offset with EIO, until it is
   * overwritten as a whole or truncated away. The fault is bound to the inode, so keep a hard link
   * if the file may be deleted. Memory mappings are not affected.
   */
  public synchronized void failSector(Path file, long offset) throws IOException {
    sectors.put((Long) Files.getAttribute(file, "unix:dev"));
    sectors.put((Long) Files.getAttribute(file, "unix:ino"));
    sectors.put(offset - offset % SECTOR_BYTES);
  }

  public synchronized void healSectors() {
    sectors.clear().put(0, new long[sectors.capacity()]);
  }

  private synchronized void set(Path directory, int fault) {
    if (!directories.contains(directory)) {
      slots.put(
          directories.size() * SLOT_BYTES + Integer.BYTES,
          directory.toAbsolutePath().toString().getBytes(UTF_8));
      directories.add(directory);
    }
    slots.putInt(directories.indexOf(directory) * SLOT_BYTES, fault);
  }
}
