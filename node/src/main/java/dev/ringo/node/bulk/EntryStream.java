package dev.ringo.node.bulk;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.node.cli.CommandFailure;
import dev.ringo.node.cli.remote.Reply;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * The entries of a domain as frames (docs/disk-format.md) from a gateway. Frames without an entry
 * give the position. Checks every CRC. Throws a temporary {@link CommandFailure} if the stream
 * breaks.
 */
public final class EntryStream implements Closeable {

  /** Length in bytes up to which a value is in memory when its entry is returned. */
  public static final int MOST_IN_MEMORY = 1 << 18;

  private static final byte[] POSITION = "ringo-position".getBytes(StandardCharsets.US_ASCII);

  private static final int HEAD_BYTES = 36;
  private static final int MOST_POSITION_BYTES = 1 << 16;

  private final InputStream stream;
  private Optional<String> cursor = Optional.empty();
  private InputStream lastValue = InputStream.nullInputStream();
  private boolean hasPosition;

  public EntryStream(InputStream stream) {
    this.stream = stream;
  }

  /** Returns the frame that ends a stream. */
  public static byte[] end() {
    byte[] end = "{\"end\":true}".getBytes(StandardCharsets.US_ASCII);
    return Frame.encode(new EntryId(0), Frame.SKIP, POSITION, end);
  }

  /** Returns the next entry, or empty at the end of the domain. */
  public Optional<Entry> next() throws IOException {
    lastValue.transferTo(OutputStream.nullOutputStream());
    while (true) {
      byte[] bytes = take(HEAD_BYTES, "head");
      ByteBuffer head = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
      int keyLength = head.getInt(24);
      require(Frame.lengthAt(bytes, 0) >= 0 && keyLength <= Frame.MAX_KEY_BYTES, "head");
      byte[] key = take(keyLength, "key");
      require(Frame.crcOf(key) == head.getInt(20), "key");
      int length = head.getInt(32);
      boolean isEntry = (head.getInt(16) & Frame.SKIP) == 0;
      Value value = new Value(length, head.getInt(28));
      if (isEntry) {
        lastValue = length <= MOST_IN_MEMORY ? new ByteArrayInputStream(value.inMemory()) : value;
        byte[] before = Arrays.copyOf(bytes, HEAD_BYTES + keyLength);
        System.arraycopy(key, 0, before, HEAD_BYTES, keyLength);
        EntryId id =
            new EntryId((long) head.getInt(8) << 32 | Integer.toUnsignedLong(head.getInt(12)));
        return Optional.of(new Entry(before, id, key, length, lastValue));
      }
      require(length <= MOST_POSITION_BYTES, "position");
      String position = new String(value.readAllBytes(), StandardCharsets.UTF_8);
      if (Arrays.equals(key, POSITION) && isEnd(Reply.map(position))) {
        return Optional.empty();
      }
    }
  }

  private boolean isEnd(Map<?, ?> position) {
    hasPosition = true;
    Object next = position.get("next");
    if (next != null) {
      cursor = Optional.of(String.valueOf(next));
    }
    if (Boolean.FALSE.equals(position.get("end"))) {
      throw CommandFailure.temporary(
          "the gateway could not continue: " + position.get("message") + " It was at " + next);
    }
    return position.containsKey("end");
  }

  /** A value, whose CRC is checked after its last byte. */
  private final class Value extends InputStream {

    private final CRC32 crc = new CRC32();
    private final int expected;
    private int left;

    Value(int length, int expected) throws IOException {
      this.left = length;
      this.expected = expected;
      checkEnd();
    }

    /** Reads the whole value, with fewer copies than readAllBytes makes. */
    byte[] inMemory() throws IOException {
      byte[] bytes = new byte[left];
      readNBytes(bytes, 0, bytes.length);
      return bytes;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] to, int offset, int length) throws IOException {
      if (left == 0) {
        return length == 0 ? 0 : -1;
      }
      int read = stream.read(to, offset, Math.min(left, length));
      require(read >= 0, "value");
      crc.update(to, offset, read);
      left -= read;
      checkEnd();
      return read;
    }

    private void checkEnd() throws IOException {
      if (left == 0) {
        require((int) crc.getValue() == expected, "value");
        require(Arrays.equals(take(Frame.MAGIC_BYTES, "end"), Frame.afterValue()), "end");
      }
    }
  }

  private byte[] take(int length, String what) throws IOException {
    byte[] bytes = stream.readNBytes(length);
    require(bytes.length == length, what);
    return bytes;
  }

  private static void require(boolean isRight, String what) {
    if (!isRight) {
      throw CommandFailure.temporary("an entry has an invalid or incomplete " + what);
    }
  }

  boolean hasPosition() {
    return hasPosition;
  }

  /** Returns the last cursor that the gateway has sent; empty before the first. */
  Optional<String> cursor() {
    return cursor;
  }

  @Override
  public void close() throws IOException {
    stream.close();
  }
}
