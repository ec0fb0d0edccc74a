package dev.ringo.node.cli.remote;

import dev.ringo.node.cli.CommandFailure;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Copies of a key's values from the gateway to a stream. Long values are never whole in memory. */
final class Values {

  private static final int MOST_LETTERS = 20;
  private static final int BLOCK = 8192;
  private static final byte[] END = "{\"end\":".getBytes(StandardCharsets.US_ASCII);

  private Values() {}

  /** Copies values in the format {@code <decimal length> ok <bytes>}, each to a line. */
  static void copy(InputStream from, OutputStream out) throws IOException {
    for (String length = word(from); !length.isEmpty(); length = word(from)) {
      String word = word(from);
      if (!word.equals("ok") || !length.matches("\\d{1,18}")) {
        throw CommandFailure.failed("the gateway could not read all values: " + word);
      }
      copy(Long.parseLong(length), from, out);
      out.write('\n');
    }
  }

  private static void copy(long length, InputStream from, OutputStream out) throws IOException {
    for (long left = length; left > 0; ) {
      byte[] block = from.readNBytes((int) Math.min(left, BLOCK));
      if (block.length == 0) {
        throw new EOFException("the response ended in the middle of a value");
      }
      out.write(block);
      left -= block.length;
    }
  }

  /** Reads up to the next space. Returns an empty text at the end of the stream. */
  private static String word(InputStream from) throws IOException {
    StringBuilder word = new StringBuilder();
    int letter = from.read();
    while (letter >= 0 && letter != ' ' && word.length() < MOST_LETTERS) {
      word.append((char) letter);
      letter = from.read();
    }
    if (letter < 0 && word.length() > 0) {
      throw new EOFException("the response was truncated");
    }
    return word.toString();
  }

  /** Copies lines of JSON. Fails unless the last line marks them as complete. */
  static void copyLines(BufferedInputStream from, OutputStream out) throws IOException {
    while (true) {
      from.mark(END.length);
      byte[] begin = from.readNBytes(END.length);
      if (begin.length == 0 || Arrays.equals(begin, END)) {
        String rest = new String(from.readAllBytes(), StandardCharsets.UTF_8);
        Reply.requireEnd("values", new String(begin, StandardCharsets.UTF_8) + rest);
        return;
      }
      from.reset();
      for (int next = from.read(); next >= 0; next = next == '\n' ? -1 : from.read()) {
        out.write(next);
      }
    }
  }
}
