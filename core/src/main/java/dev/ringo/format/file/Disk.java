package dev.ringo.format.file;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;

/** Changes of files that are complete or without effect, also after a crash. */
public final class Disk {

  /** Suffix of unfinished files. */
  public static final String UNFINISHED = ".new";

  private static final int PART = 1024 * 1024;

  private Disk() {}

  /** Makes files that were created, renamed or deleted in a directory survive the loss of power. */
  public static void forceDirectory(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  public interface Contents {
    void writeTo(FileChannel file) throws IOException;
  }

  /** Creates or replaces a file, and syncs it. */
  public static void replace(Path file, byte[] contents) throws IOException {
    replace(file, channel -> writeAll(channel, 0, ByteBuffer.wrap(contents)));
  }

  public static void replace(Path file, Contents contents) throws IOException {
    Path fresh = file.resolveSibling(file.getFileName() + UNFINISHED);
    write(fresh, contents);
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    forceDirectory(file.toAbsolutePath().getParent());
  }

  /** Creates or replaces a file that only its owner may read, and syncs it. */
  public static void replaceSecret(Path file, String text) throws IOException {
    Path fresh = file.resolveSibling(file.getFileName() + UNFINISHED);
    Files.deleteIfExists(fresh);
    Files.createFile(
        fresh, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    replace(file, text.getBytes(StandardCharsets.UTF_8));
  }

  /** Writes a whole file, and syncs it. After a failure, it takes no room. */
  public static void write(Path file, Contents contents) throws IOException {
    try (FileChannel channel =
        FileChannel.open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING)) {
      contents.writeTo(channel);
      channel.force(true);
    } catch (IOException | RuntimeException e) {
      Files.deleteIfExists(file);
      throw e;
    }
  }

  public static void writeAll(FileChannel channel, long place, ByteBuffer bytes)
      throws IOException {
    long from = place - bytes.position();
    while (bytes.hasRemaining()) {
      channel.write(bytes, from + bytes.position());
    }
  }

  /** Writes a part of a file again, with the bytes that it has. */
  public static void writeAgain(FileChannel channel, long from, long to) throws IOException {
    for (long place = from; place < to; place += PART) {
      byte[] bytes = read(channel, place, (int) Math.min(PART, to - place));
      writeAll(channel, place, ByteBuffer.wrap(bytes));
    }
  }

  /** Reads bytes of a file; fewer if the file ends before. */
  public static byte[] read(FileChannel channel, long place, int length) throws IOException {
    byte[] bytes = new byte[(int) Math.max(0, Math.min(length, channel.size() - place))];
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    while (buffer.hasRemaining()) {
      if (channel.read(buffer, place + buffer.position()) < 0) {
        return Arrays.copyOf(bytes, buffer.position());
      }
    }
    return bytes;
  }
}
