package dev.ringo.storage.blob;

import dev.ringo.format.EntryId;
import dev.ringo.format.ExternalValue;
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
 * A value that is written to a file while the node receives it. For one thread at a time; each call
 * may wait for the disk.
 */
public final class IncomingValue {

  private final ValueFiles files;
  private final EntryId id;
  private final Path part;
  private final FileChannel channel;
  private final ValueDigest digest = new ValueDigest();

  private IncomingValue(ValueFiles files, EntryId id, Path part, FileChannel channel) {
    this.files = files;
    this.id = id;
    this.part = part;
    this.channel = channel;
  }

  public static IncomingValue create(ValueFiles files, EntryId id) throws IOException {
    Path part = files.incoming().resolve("value-" + UUID.randomUUID() + ValueFiles.PART);
    FileChannel channel =
        FileChannel.open(part, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    return new IncomingValue(files, id, part, channel);
  }

  public void add(ByteBuffer bytes) throws IOException {
    files.checkRoomFor(bytes.remaining());
    Disk.writeAll(channel, digest.length(), bytes.duplicate());
    digest.add(bytes);
  }

  public SpooledValue finish() throws IOException {
    channel.close();
    ExternalValue value = digest.describe(id);
    Path file = part.resolveSibling(value.name());
    Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    return new SpooledValue(id, value, file);
  }

  public void drop() {
    try {
      channel.close();
      Files.deleteIfExists(part);
    } catch (IOException e) {
      // The cleaner of leftovers deletes the file later.
    }
  }
}
