package dev.ringo.storage.blob;

import dev.ringo.format.file.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Writes the blocks of a blob to its open file. Not thread-safe. */
final class BlockWriter {
  /** The number of bytes between syncs, which keeps the final sync short. */
  private static final long SYNC_INTERVAL_BYTES = 8 * 1024 * 1024;

  private final FileChannel channel;
  private long unsyncedBytes;
  private BackgroundSync writeback = BackgroundSync.NONE;

  BlockWriter(FileChannel channel) {
    this.channel = channel;
  }

  FileChannel channel() {
    return channel;
  }

  void write(long offset, byte[] bytes) throws IOException {
    Disk.writeAll(channel, offset, ByteBuffer.wrap(bytes));
    unsyncedBytes += bytes.length;
    if (unsyncedBytes >= SYNC_INTERVAL_BYTES && writeback.hasSucceeded()) {
      writeback = BackgroundSync.start(() -> channel.force(false));
      unsyncedBytes = 0;
    }
  }

  /**
   * Syncs all blocks. Fails if any earlier sync did, because the kernel reports an error only once.
   */
  void sync() throws IOException {
    channel.force(true);
    writeback.await();
  }
}
