package dev.ringo.storage.blob;

import dev.ringo.format.BlobRef;
import dev.ringo.format.file.Disk;
import dev.ringo.format.file.FileAccess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The incomplete file of a blob that is pulled block by block, perhaps in several pulls. */
public final class PartFile implements AutoCloseable {

  /** Bytes after which written data is synced, so that the end does not wait for all of it. */
  private static final long FORCE_EVERY = 8 * 1024 * 1024;

  private static final Logger LOG = LoggerFactory.getLogger(PartFile.class);

  private final BlobRef value;
  private final Path file;
  private final Path part;
  private final FileChannel channel;
  private final BitSet missing = new BitSet();
  private long unforced;

  /** Whether the file had no valid block when it was opened. */
  private boolean isNew;

  private PartFile(BlobRef value, Path file, Path part, FileChannel channel) {
    this.value = value;
    this.file = file;
    this.part = part;
    this.channel = channel;
    missing.set(0, value.blockCount());
  }

  /** Creates the partial file for {@code file}, or opens it if it exists. */
  public static PartFile open(FileAccess access, Path file, BlobRef value) throws IOException {
    createDirectoryOf(file);
    Path part = BlobFiles.partOf(file);
    FileChannel channel =
        access.open(
            part, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    PartFile opened = new PartFile(value, file, part, channel);
    try {
      opened.findMissingBlocks();
      opened.isNew = opened.missing.cardinality() == value.blockCount();
      return opened;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /** Finds the missing blocks. Checks all blocks, as one that was never written may be zeros. */
  private void findMissingBlocks() throws IOException {
    long size = channel.size();
    for (int block = 0; block < value.blockCount(); block++) {
      long end = value.startOf(block) + value.lengthOf(block);
      missing.set(block, end > size || !isValid(block));
    }
  }

  /** Whether a block is valid. A block that the disk cannot read counts as missing. */
  private boolean isValid(int block) throws ClosedChannelException {
    try {
      byte[] bytes = Disk.read(channel, value.startOf(block), value.lengthOf(block));
      return value.matchesBlock(block, bytes);
    } catch (ClosedChannelException e) {
      throw e;
    } catch (IOException e) {
      LOG.warn("block {} of {} cannot be read: {}", block, value, e.toString());
      return false;
    }
  }

  public List<Integer> missing() {
    return missing.stream().boxed().toList();
  }

  public long missingBytes() {
    return missing.stream().mapToLong(value::lengthOf).sum();
  }

  public void write(int block, byte[] bytes) throws IOException {
    Disk.writeAll(channel, value.startOf(block), ByteBuffer.wrap(bytes));
    missing.clear(block);
    unforced += bytes.length;
    if (unforced >= FORCE_EVERY) {
      channel.force(false);
      unforced = 0;
    }
  }

  /** Renames the complete file to its final name. To be called by {@link BlobFiles#name}. */
  public boolean finish() throws IOException {
    channel.truncate(value.length());
    channel.force(true);
    channel.close();
    Files.move(part, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    return true;
  }

  /** Creates the directory of a replica that has no events yet, and syncs its parent. */
  public static void createDirectoryOf(Path file) throws IOException {
    Path directory = file.getParent();
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory);
      Disk.forceDirectory(directory.getParent());
    }
  }

  /** Aborts the pull. Keeps a file that had valid blocks before, as no other node may have them. */
  public void drop() throws IOException {
    channel.close();
    if (isNew) {
      Files.deleteIfExists(part);
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
