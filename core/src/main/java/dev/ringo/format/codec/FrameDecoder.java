package dev.ringo.format.codec;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.zip.CRC32;

/**
 * Splits a sequence of bytes into {@link Frame}s and verifies them. Data files, backups, and the
 * bodies of exports and restores are all such sequences.
 *
 * <p>{@link #decode} does no I/O, for callers that manage their own buffer. {@link #read} and
 * {@link #stream} read from an input stream, and never past the end of the frame.
 */
public final class FrameDecoder {

  /** The largest array that every JVM can allocate. */
  private static final int MAX_BUFFERED_BYTES = Integer.MAX_VALUE - 8;

  /** What the bytes at an offset contain. */
  public sealed interface Result {}

  /** A complete frame with valid checksums. It is a view of the caller's buffer. */
  public record Intact(Frame frame) implements Result {}

  /**
   * More input is needed.
   *
   * @param required the number of bytes, from the start of the frame, to supply to the next call.
   *     It comes from the input, so check it against a limit before allocating
   */
  public record Incomplete(long required) implements Result {}

  /** A frame with a valid header but corrupt contents. The next starts {@code length} bytes on. */
  public record Corrupt(int length) implements Result {}

  /** No frame starts here. */
  public record InvalidHeader() implements Result {}

  /**
   * A frame whose header and key have been verified, and whose value has yet to be read.
   *
   * @param prefix the encoded header and key
   * @param value must be read to its end before the next frame. The read that would return its last
   *     byte verifies the checksum first
   */
  public record Streamed(
      byte[] prefix,
      EntryId id,
      boolean isUserData,
      byte[] key,
      long valueLength,
      InputStream value) {}

  private FrameDecoder() {}

  /** Decodes the frame that starts at {@code offset}, using at most {@code available} bytes. */
  public static Result decode(byte[] bytes, int offset, int available) {
    if (available < Frame.BODY_OFFSET) {
      return new Incomplete(Frame.BODY_OFFSET);
    }
    long length = Frame.lengthAt(bytes, offset);
    if (length < 0) {
      return new InvalidHeader();
    } else if (available < length) {
      return new Incomplete(length);
    }
    Frame frame = new Frame(bytes, offset);
    return Frame.hasTailBefore(bytes, offset + frame.length()) && frame.isIntact()
        ? new Intact(frame)
        : new Corrupt(frame.length());
  }

  /**
   * Reads the next frame into memory.
   *
   * @throws IOException also if the frame is missing, truncated or corrupt
   */
  public static Frame read(InputStream in) throws IOException {
    byte[] bytes = {};
    Result result = decode(bytes, 0, 0);
    while (result instanceof Incomplete more && more.required() <= MAX_BUFFERED_BYTES) {
      int present = bytes.length;
      bytes = Arrays.copyOf(bytes, (int) more.required());
      if (present + in.readNBytes(bytes, present, bytes.length - present) < bytes.length) {
        throw new EOFException("truncated frame");
      }
      result = decode(bytes, 0, bytes.length);
    }
    if (result instanceof Intact intact) {
      return intact.frame();
    }
    throw new IOException(result instanceof Corrupt ? "corrupt frame" : "invalid frame header");
  }

  /**
   * Reads the next frame up to its value, which may be too large to hold in memory.
   *
   * @param onInvalid creates the exception for a truncated or corrupt part: {@code header}, {@code
   *     key}, {@code value} or {@code trailer}
   */
  public static Streamed stream(InputStream in, Function<String, RuntimeException> onInvalid)
      throws IOException {
    return stream(in, OptionalLong.empty(), onInvalid);
  }

  /**
   * Like {@link #stream(InputStream, Function)}, with the length of the user's value if the header
   * cannot hold it.
   */
  public static Streamed stream(
      InputStream in, OptionalLong longValue, Function<String, RuntimeException> onInvalid)
      throws IOException {
    byte[] bytes = in.readNBytes(Frame.BODY_OFFSET);
    Frame header = new Frame(bytes, 0);
    if (bytes.length < Frame.BODY_OFFSET
        || decode(bytes, 0, bytes.length) instanceof InvalidHeader
        || header.keyLength() > Frame.MAX_KEY_BYTES) {
      throw onInvalid.apply("header");
    }
    byte[] key = in.readNBytes(header.keyLength());
    if (key.length < header.keyLength() || Frame.crcOf(key) != header.keyCrc()) {
      throw onInvalid.apply("key");
    }
    byte[] prefix = Arrays.copyOf(bytes, bytes.length + key.length);
    System.arraycopy(key, 0, prefix, bytes.length, key.length);
    long length =
        header.has(Frame.SKIP) ? header.valueLength() : longValue.orElse(header.valueLength());
    InputStream value = new VerifiedValue(in, header, length, onInvalid);
    return new Streamed(prefix, header.id(), !header.has(Frame.SKIP), key, length, value);
  }

  private static final class VerifiedValue extends InputStream {

    private final InputStream in;
    private final Function<String, RuntimeException> onInvalid;
    private final CRC32 crc = new CRC32();
    private final int expectedCrc;
    private long remaining;

    VerifiedValue(
        InputStream in, Frame header, long length, Function<String, RuntimeException> onInvalid)
        throws IOException {
      this.in = in;
      this.onInvalid = onInvalid;
      expectedCrc = header.valueCrc();
      remaining = length;
      verifyIfComplete();
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      if (remaining == 0) {
        return length == 0 ? 0 : -1;
      }
      int size = in.read(target, offset, (int) Math.min(remaining, length));
      if (size < 0) {
        throw onInvalid.apply("value");
      }
      crc.update(target, offset, size);
      remaining -= size;
      verifyIfComplete();
      return size;
    }

    private void verifyIfComplete() throws IOException {
      if (remaining > 0) {
        return;
      }
      if ((int) crc.getValue() != expectedCrc) {
        throw onInvalid.apply("value");
      }
      byte[] trailer = in.readNBytes(Frame.MAGIC_BYTES);
      if (!Frame.hasTailBefore(trailer, trailer.length)) {
        throw onInvalid.apply("trailer");
      }
    }
  }
}
