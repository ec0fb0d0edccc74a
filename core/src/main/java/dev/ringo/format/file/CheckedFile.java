package dev.ringo.format.file;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * Small text files with a trailing CRC-32 encoded as whitespace: a space, then one character per
 * bit, most significant first, with a tab for 1. They remain valid JSON or word lists for readers
 * that ignore the checksum. Empty files have no CRC.
 */
public final class CheckedFile {

  private static final int LENGTH = 1 + Integer.SIZE;

  private CheckedFile() {}

  /** Creates or replaces a file, and syncs it. White space at the end of the text is omitted. */
  public static void replace(Path file, String text) throws IOException {
    byte[] bytes = text.stripTrailing().getBytes(StandardCharsets.UTF_8);
    int length = bytes.length == 0 ? 0 : LENGTH;
    byte[] all = Arrays.copyOf(bytes, bytes.length + length);
    System.arraycopy(crcOf(bytes), 0, all, bytes.length, length);
    Disk.replace(file, all);
  }

  /** Reads the text of a file. Fails if the file is damaged, or cannot be read. */
  public static String read(Path file) throws IOException {
    byte[] all = Files.readAllBytes(file);
    byte[] bytes = Arrays.copyOf(all, Math.max(0, all.length - LENGTH));
    byte[] crc = Arrays.copyOfRange(all, bytes.length, all.length);
    if (all.length > 0 && !Arrays.equals(crc, crcOf(bytes))) {
      throw new IOException(file + " is damaged: its CRC is wrong");
    }
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /** Like {@link #replace}, and also writes {@code NAME.copy}. Skips a file that has the text. */
  public static void replaceWithCopy(Path file, String text) throws IOException {
    for (Path each : List.of(file, copyOf(file))) {
      if (!readIfIntact(each).equals(Optional.of(text))) {
        replace(each, text);
      }
    }
  }

  /**
   * Returns a file's {@linkplain #replaceWithCopy copy} if only that is intact, or else the file.
   */
  public static Path orCopy(Path file) {
    return readIfIntact(file).isEmpty() && readIfIntact(copyOf(file)).isPresent()
        ? copyOf(file)
        : file;
  }

  /** Returns empty if the file is missing, empty, damaged or unreadable. */
  static Optional<String> readIfIntact(Path file) {
    try {
      return Optional.of(read(file)).filter(text -> !text.isEmpty());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static Path copyOf(Path file) {
    return file.resolveSibling(file.getFileName() + ".copy");
  }

  private static byte[] crcOf(byte[] text) {
    CRC32 crc = new CRC32();
    crc.update(text);
    byte[] space = new byte[LENGTH];
    Arrays.fill(space, (byte) ' ');
    for (int bit = 0; bit < Integer.SIZE; bit++) {
      if ((crc.getValue() >> bit & 1) == 1) {
        space[LENGTH - 1 - bit] = '\t';
      }
    }
    return space;
  }
}
