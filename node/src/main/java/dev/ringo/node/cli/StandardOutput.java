package dev.ringo.node.cli;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Buffered standard output. Throws {@link OutputClosedException} when nothing reads it any more.
 */
public final class StandardOutput extends OutputStream {

  private static final int BUFFER_BYTES = 1 << 16;

  // S_IFMT and S_IFCHR of stat(2).
  private static final int FILE_TYPE_MASK = 0xF000;
  private static final int CHARACTER_DEVICE = 0x2000;

  private StandardOutput() {}

  public static OutputStream open() {
    return new BufferedOutputStream(new StandardOutput(), BUFFER_BYTES);
  }

  public static byte[] line(String text) {
    return (text + '\n').getBytes(StandardCharsets.UTF_8);
  }

  /** Whether the output goes to a terminal, as opposed to a file or a pipe. */
  public static boolean isTerminal() {
    try {
      int mode = (Integer) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode");
      return (mode & FILE_TYPE_MASK) == CHARACTER_DEVICE;
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  /** Whether output to a file was truncated. A closed pipe does not count. */
  public static boolean isTruncated() {
    return System.out.checkError() && isFile();
  }

  private static boolean isFile() {
    return Files.isRegularFile(Path.of("/dev/stdout"));
  }

  @Override
  public void write(int b) {
    System.out.write(b);
    check();
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    System.out.write(bytes, offset, length);
    check();
  }

  @Override
  public void flush() {
    check();
  }

  /** Leaves standard output open. */
  @Override
  public void close() {
    check();
  }

  private static void check() {
    // This call also flushes.
    if (System.out.checkError()) {
      throw new OutputClosedException();
    }
  }
}
