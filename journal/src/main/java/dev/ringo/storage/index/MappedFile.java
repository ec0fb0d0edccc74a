package dev.ringo.storage.index;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.file.Disk;
import dev.ringo.journal.OpenFiles;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.zip.CRC32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file that never changes, mapped into memory. It is checked when it is mapped: at the first
 * read, and again if it was unmapped because too many others were read. A damaged file can be
 * rebuilt from the copy's entries. Thread-safe.
 */
public final class MappedFile implements OpenFiles.Reopening {

  /** Below the default limit of Linux for the mappings of a process, 65,530 (vm.max_map_count). */
  private static final OpenFiles MAPPED = new OpenFiles(30_000);

  /** The mappings, released ones included, above which the garbage is collected. */
  private static final int MOST_WITH_RELEASED = 45_000;

  /** The number of new mappings between two counts, which gives a collection time to end some. */
  private static final int COUNTED_AFTER = 2_000;

  private static final AtomicLong MAPPINGS_MADE = new AtomicLong();

  private static final Logger LOG = LoggerFactory.getLogger(MappedFile.class);

  /** Bytes that one read of the check takes. */
  private static final int PART = 64 * 1024;

  private final Path path;
  private final int head;
  private final int length;
  private final IntPredicate check;
  private final Runnable onDamage;
  private volatile ByteBuffer mapped;

  /** A hint only, so a thread may see an old value. */
  private boolean wasUsed;

  /**
   * @param head number of bytes that the CRC omits
   * @param check whether the CRC of the other bytes is right; called when the file is mapped
   * @param onDamage called by any thread when the file turns out to be damaged
   */
  public MappedFile(Path path, int head, int length, IntPredicate check, Runnable onDamage) {
    this.path = path;
    this.head = head;
    this.length = length;
    this.check = check;
    this.onDamage = onDamage;
  }

  /** Reads the first bytes of a file, little-endian. */
  public static ByteBuffer head(Path file, int bytes) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      return ByteBuffer.wrap(Disk.read(channel, 0, bytes)).order(ByteOrder.LITTLE_ENDIAN);
    }
  }

  /** Returns the bytes, little-endian. Fails if they are damaged. */
  public ByteBuffer bytes() {
    if (!wasUsed) {
      wasUsed = true;
    }
    ByteBuffer bytes = mapped;
    if (bytes == null) {
      bytes = map();
      MAPPED.opened(this);
      if (MAPPINGS_MADE.incrementAndGet() % COUNTED_AFTER == 0 && mappings() > MOST_WITH_RELEASED) {
        // Only a collection ends a released mapping, and a heap with room may never need one.
        System.gc();
      }
    }
    return bytes;
  }

  /** Returns the number of the files that this JVM has mapped. */
  static long mappings() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .filter(pool -> pool.getName().equals("mapped"))
        .mapToLong(BufferPoolMXBean::getCount)
        .sum();
  }

  private synchronized ByteBuffer map() {
    if (mapped == null) {
      mapped = checked(channel -> channel.map(MapMode.READ_ONLY, 0, length));
    }
    return mapped;
  }

  /** Checks the file again, as it may have changed since it was mapped. */
  void check() {
    checked(channel -> ByteBuffer.allocate(0));
  }

  private interface Use {
    ByteBuffer of(FileChannel file) throws IOException;
  }

  /** Uses the file if it is intact. */
  private ByteBuffer checked(Use use) {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      if (isIntact(channel)) {
        return use.of(channel).order(ByteOrder.LITTLE_ENDIAN);
      }
    } catch (NoSuchFileException e) {
      LOG.debug("{} was deleted", path);
    } catch (IOException e) {
      throw new DamagedEntryException(0, path + " cannot be read: " + e.getMessage());
    }
    throw damaged();
  }

  /** Reads the whole file, as a sector that cannot be read ends the process if it is mapped. */
  private boolean isIntact(FileChannel channel) throws IOException {
    if (channel.size() != length) {
      return false;
    }
    CRC32 crc = new CRC32();
    try {
      for (int place = head; place < length; place += PART) {
        crc.update(Disk.read(channel, place, Math.min(PART, length - place)));
      }
    } catch (IOException e) {
      LOG.warn("{} cannot be read: {}", path, e.toString());
      return false;
    }
    return check.test((int) crc.getValue());
  }

  /** Reports the file as damaged, and returns the error for the caller to throw. */
  public DamagedEntryException damaged() {
    mapped = null;
    onDamage.run();
    return new DamagedEntryException(0, path + " is damaged");
  }

  @Override
  public boolean wasUsed() {
    boolean was = wasUsed;
    wasUsed = false;
    return was;
  }

  /** Forgets the mapping, which ends when no reader uses it any more. */
  @Override
  public void release() {
    mapped = null;
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
