package dev.ringo.httpclient;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Decodes the response to a get of all values of a key. Each value is encoded as {@code <decimal
 * length> ok <bytes>}, without a separator. If the gateway cannot read all values, it ends the list
 * with {@code "0 timeout "} or {@code "0 error "}.
 */
public final class ValueListDecoder {

  private static final int MAX_WORD_LENGTH = 20;
  private static final int BLOCK_BYTES = 1 << 16;
  private static final Pattern LENGTH = Pattern.compile("[0-9]{1,18}");

  private final InputStream in;

  /** Reads from a stream, which should be buffered and which the caller closes. */
  public ValueListDecoder(InputStream in) {
    this.in = in;
  }

  /**
   * Copies the next value to a stream without holding it in memory.
   *
   * @return false at the end of the list
   * @throws ReadException if the gateway reports that the list is incomplete
   * @throws EOFException if the input ends within a value
   * @throws ProtocolException if the input is not a list of values
   */
  public boolean transferNext(OutputStream out) throws IOException {
    int first = in.read();
    if (first < 0) {
      return false;
    }
    String length = readWord(first);
    String status = readWord(in.read());
    if (length.equals("0") && (status.equals("timeout") || status.equals("error"))) {
      throw new ReadException("cut-off", "The gateway could not read all values: " + status, false);
    } else if (!status.equals("ok") || !LENGTH.matcher(length).matches()) {
      throw malformed();
    }
    long remaining = Long.parseLong(length);
    byte[] block = new byte[(int) Math.min(remaining, BLOCK_BYTES)];
    while (remaining > 0) {
      int size = in.read(block, 0, (int) Math.min(remaining, block.length));
      if (size < 0) {
        throw truncated();
      }
      out.write(block, 0, size);
      remaining -= size;
    }
    return true;
  }

  /** Reads all remaining values into memory. Fails like {@link #transferNext}. */
  public List<byte[]> readAll() throws IOException {
    List<byte[]> values = new ArrayList<>();
    ByteArrayOutputStream value = new ByteArrayOutputStream();
    while (transferNext(value)) {
      values.add(value.toByteArray());
      value.reset();
    }
    return values;
  }

  private String readWord(int first) throws IOException {
    StringBuilder word = new StringBuilder();
    for (int next = first; next != ' '; next = in.read()) {
      if (next < 0) {
        throw truncated();
      } else if (word.length() == MAX_WORD_LENGTH) {
        throw malformed();
      }
      word.append((char) next);
    }
    return word.toString();
  }

  private static IOException truncated() {
    return new EOFException("the response ended in the middle of a value");
  }

  private static IOException malformed() {
    return new ProtocolException("the response is not a list of values");
  }
}
