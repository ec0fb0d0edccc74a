package dev.ringo.storage.blob;

import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryId;
import dev.ringo.format.ValueDigest;
import dev.ringo.format.file.Disk;
import dev.ringo.format.file.FileAccess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/**
 * A blob that is spooled to a file as the node receives it. Buffers one block. Not thread-safe; any
 * call may block.
 */
public final class IncomingBlob {
  /** An observer of an upload. Its methods are called one at a time, and must not block. */
  public interface Listener {
    Listener NONE = (block, bytes) -> {};

    /** Receives a block that was spooled. The array is never changed. */
    void onBlock(int block, byte[] bytes);

    /** Called at least once when the upload is dropped or its put has ended. */
    default void onEnd() {}
  }

  private final BlobFiles files;
  private final EntryId id;
  private final Listener listener;
  private final Path part;
  private final FileChannel channel;
  private final ValueDigest digest = new ValueDigest();

  /** The incomplete block; null if there is none. */
  private ByteBuffer buffer;

  IncomingBlob(BlobFiles files, FileAccess access, EntryId id, Listener listener)
      throws IOException {
    this.files = files;
    this.id = id;
    this.listener = listener;
    part = files.newIncomingPart();
    channel = access.open(part, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
  }

  /** Adds the next bytes; does not change the buffer. */
  public void add(ByteBuffer bytes) throws IOException {
    int from = bytes.position();
    while (from < bytes.limit()) {
      if (buffer == null) {
        buffer = ByteBuffer.allocate(BlobRef.BLOCK_BYTES);
      }
      int length = Math.min(bytes.limit() - from, buffer.remaining());
      buffer.put(bytes.slice(from, length));
      from += length;
      if (!buffer.hasRemaining()) {
        write(buffer.array());
      }
    }
  }

  private void write(byte[] block) throws IOException {
    buffer = null;
    files.checkSpaceFor(block.length);
    Disk.writeAll(channel, digest.length(), ByteBuffer.wrap(block));
    // The replicas write the block while this node digests it.
    listener.onBlock((int) (digest.length() / BlobRef.BLOCK_BYTES), block);
    digest.add(ByteBuffer.wrap(block));
  }

  /** Completes the file. If this fails, the caller has to {@link #drop} the blob. */
  public SpooledBlob finish() throws IOException {
    if (buffer != null) {
      write(Arrays.copyOf(buffer.array(), buffer.position()));
    }
    channel.close();
    BlobRef value = digest.describe(id);
    Path file = part.resolveSibling(value.name());
    Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    return new SpooledBlob(id, value, file, listener);
  }

  /** Deletes what was received, on all nodes. */
  public void drop() {
    listener.onEnd();
    try {
      channel.close();
      Files.deleteIfExists(part);
    } catch (IOException e) {
      // The orphan cleaner deletes the file later.
    }
  }
}
