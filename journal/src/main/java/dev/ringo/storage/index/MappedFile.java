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
import java.util.zip.CRC32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An immutable memory-mapped file. It is checked when it is mapped: at the first read, and again if
 * it was unmapped because too many others were read. A damaged file can be rebuilt from the
 * replica's entries. Thread-safe.
 */
public final class MappedFile implements OpenFiles.Reopenable {

  /** Below the default limit of Linux for the mappings of a process, 65,530 (vm.max_map_count). */
  private static final OpenFiles MAPPED = new OpenFiles(30_000);

  /** The number of mappings, including released ones, above which a GC is triggered. */
  private static final int GC_THRESHOLD = 45_000;

  /** The number of new mappings between checks, which gives the GC time to unmap some. */
  private static final int CHECK_INTERVAL = 2_000;

  private static final AtomicLong MAPPINGS_CREATED = new AtomicLong();

  private static final Logger LOG = LoggerFactory.getLogger(MappedFile.class);

  /** Read buffer size for the check. */
  private static final int BUFFER_BYTES = 64 * 1024;

  private final Path path;
  private final int header;
  private final int length;
  private final int bodyCrc;
  private final Runnable onDamage;
  private volatile ByteBuffer mapped;

  /** A hint only, so a thread may see an old value. */
  private boolean wasUsed;

  /**
   * @param header number of bytes that the CRC omits
   * @param bodyCrc the CRC of the other bytes
   * @param onDamage called by any thread when the file turns out to be damaged
   */
  public MappedFile(Path path, int header, int length, int bodyCrc, Runnable onDamage) {
    this.path = path;
    this.header = header;
    this.length = length;
    this.bodyCrc = bodyCrc;
    this.onDamage = onDamage;
  }

  /** Reads the first bytes of a file, little-endian. */
  public static ByteBuffer header(Path file, int bytes) throws IOException {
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
      MAPPED.register(this);
      if (MAPPINGS_CREATED.incrementAndGet() % CHECK_INTERVAL == 0 && mappings() > GC_THRESHOLD) {
        // Only a GC unmaps a released mapping, and a mostly empty heap may never need one.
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
      mapped = withVerifiedChannel(channel -> channel.map(MapMode.READ_ONLY, 0, length));
    }
    return mapped;
  }

  /** Checks the file again, as it may have changed since it was mapped. */
  void check() {
    withVerifiedChannel(channel -> ByteBuffer.allocate(0));
  }

  private interface ChannelFunction {
    ByteBuffer of(FileChannel file) throws IOException;
  }

  /** Uses the file if it is intact. */
  private ByteBuffer withVerifiedChannel(ChannelFunction use) {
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

  /**
   * Reads the whole file, because accessing an unreadable sector through a mapping crashes the
   * process.
   */
  private boolean isIntact(FileChannel channel) throws IOException {
    if (channel.size() != length) {
      return false;
    }
    CRC32 crc = new CRC32();
    try {
      for (int offset = header; offset < length; offset += BUFFER_BYTES) {
        crc.update(Disk.read(channel, offset, Math.min(BUFFER_BYTES, length - offset)));
      }
    } catch (IOException e) {
      LOG.warn("{} cannot be read: {}", path, e.toString());
      return false;
    }
    return (int) crc.getValue() == bodyCrc;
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

  /** Drops the mapping, which is unmapped once no reader uses it. */
  @Override
  public void release() {
    mapped = null;
  }

  @Override
  public String toString() {
    return path.toString();
  }
}
