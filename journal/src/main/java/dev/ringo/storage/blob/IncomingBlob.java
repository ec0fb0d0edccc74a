package dev.ringo.storage.blob;

import dev.ringo.format.BlobRef;
import dev.ringo.format.EntryId;
import dev.ringo.format.ValueDigest;
import dev.ringo.format.file.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.UUID;

/**
 * A blob that is spooled to a file as the node receives it. Not thread-safe; any call may block.
 */
public final class IncomingBlob {

  private final BlobFiles files;
  private final EntryId id;
  private final Path part;
  private final FileChannel channel;
  private final ValueDigest digest = new ValueDigest();

  private IncomingBlob(BlobFiles files, EntryId id, Path part, FileChannel channel) {
    this.files = files;
    this.id = id;
    this.part = part;
    this.channel = channel;
  }

  public static IncomingBlob create(BlobFiles files, EntryId id) throws IOException {
    Path part = files.incoming().resolve("value-" + UUID.randomUUID() + BlobFiles.PART);
    FileChannel channel =
        FileChannel.open(part, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    return new IncomingBlob(files, id, part, channel);
  }

  public void add(ByteBuffer bytes) throws IOException {
    files.checkSpaceFor(bytes.remaining());
    Disk.writeAll(channel, digest.length(), bytes.duplicate());
    digest.add(bytes);
  }

  public SpooledBlob finish() throws IOException {
    channel.close();
    BlobRef value = digest.describe(id);
    Path file = part.resolveSibling(value.name());
    Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    return new SpooledBlob(id, value, file);
  }

  public void drop() {
    try {
      channel.close();
      Files.deleteIfExists(part);
    } catch (IOException e) {
      // The orphan cleaner deletes the file later.
    }
  }
}
