package dev.ringo.format;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Function;

/** Writes little-endian numbers, and bytes and text with a 32-bit length prefix. */
public class FieldWriter {

  private static final int INITIAL_CAPACITY = 256;

  private ByteBuffer buffer;
  private boolean grows;

  public FieldWriter(ByteBuffer buffer) {
    this.buffer = buffer.order(ByteOrder.LITTLE_ENDIAN);
  }

  public static byte[] encode(Consumer<FieldWriter> encoder) {
    return encode(FieldWriter::new, encoder, 0);
  }

  /** Returns the bytes that the encoder writes; {@code bytes} is a size hint. */
  public static <W extends FieldWriter> byte[] encode(
      Function<ByteBuffer, W> writer, Consumer<W> encoder, int bytes) {
    return encode(writer, encoder, ByteBuffer.allocate(Math.max(INITIAL_CAPACITY, bytes)));
  }

  /**
   * Returns a copy of the bytes that the encoder writes. Uses the scratch buffer while they fit.
   */
  public static <W extends FieldWriter> byte[] encode(
      Function<ByteBuffer, W> writer, Consumer<W> encoder, ByteBuffer scratch) {
    W out = writer.apply(scratch.clear());
    FieldWriter fields = out;
    fields.grows = true;
    encoder.accept(out);
    return Arrays.copyOf(fields.buffer.array(), fields.buffer.position());
  }

  private ByteBuffer ensureCapacity(int bytes) {
    if (grows && buffer.remaining() < bytes) {
      // Leaves room for short fields after a long one.
      int used = buffer.position();
      buffer =
          ByteBuffer.allocate(Math.addExact(used, Math.max(used, bytes) + INITIAL_CAPACITY))
              .order(ByteOrder.LITTLE_ENDIAN)
              .put(buffer.flip());
    }
    return buffer;
  }

  public final void int8(int value) {
    ensureCapacity(Byte.BYTES).put((byte) value);
  }

  public final void int32(int value) {
    ensureCapacity(Integer.BYTES).putInt(value);
  }

  public final void int64(long value) {
    ensureCapacity(Long.BYTES).putLong(value);
  }

  public final void bytes(byte[] bytes) {
    int32(bytes.length);
    raw(bytes);
  }

  /** Writes bytes without their length; only for the last field. */
  public final void raw(byte[] bytes) {
    ensureCapacity(bytes.length).put(bytes);
  }

  public final void text(String text) {
    bytes(text.getBytes(StandardCharsets.UTF_8));
  }
}
