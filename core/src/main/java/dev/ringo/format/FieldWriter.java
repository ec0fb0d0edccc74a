package dev.ringo.format;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Function;

/** A writer of little-endian numbers, and of bytes and text after their length of 32 bits. */
public class FieldWriter {

  private static final int FIRST_BYTES = 256;

  private ByteBuffer buffer;
  private boolean grows;

  public FieldWriter(ByteBuffer buffer) {
    this.buffer = buffer.order(ByteOrder.LITTLE_ENDIAN);
  }

  public static byte[] written(Consumer<FieldWriter> form) {
    return written(FieldWriter::new, form, 0);
  }

  /** Returns the bytes that {@code form} writes; {@code bytes} is their estimated number. */
  public static <W extends FieldWriter> byte[] written(
      Function<ByteBuffer, W> writer, Consumer<W> form, int bytes) {
    return written(writer, form, ByteBuffer.allocate(Math.max(FIRST_BYTES, bytes)));
  }

  /**
   * Returns a copy of the bytes that {@code form} writes. Uses {@code room} as long as they fit.
   */
  public static <W extends FieldWriter> byte[] written(
      Function<ByteBuffer, W> writer, Consumer<W> form, ByteBuffer room) {
    W out = writer.apply(room.clear());
    FieldWriter fields = out;
    fields.grows = true;
    form.accept(out);
    return Arrays.copyOf(fields.buffer.array(), fields.buffer.position());
  }

  private ByteBuffer withRoomFor(int bytes) {
    if (grows && buffer.remaining() < bytes) {
      // Leaves room for short fields after a long one.
      int used = buffer.position();
      buffer =
          ByteBuffer.allocate(Math.addExact(used, Math.max(used, bytes) + FIRST_BYTES))
              .order(ByteOrder.LITTLE_ENDIAN)
              .put(buffer.flip());
    }
    return buffer;
  }

  public final void int8(int value) {
    withRoomFor(Byte.BYTES).put((byte) value);
  }

  public final void int32(int value) {
    withRoomFor(Integer.BYTES).putInt(value);
  }

  public final void int64(long value) {
    withRoomFor(Long.BYTES).putLong(value);
  }

  public final void bytes(byte[] bytes) {
    int32(bytes.length);
    raw(bytes);
  }

  /** Writes bytes without their length; only for the last field. */
  public final void raw(byte[] bytes) {
    withRoomFor(bytes.length).put(bytes);
  }

  public final void text(String text) {
    bytes(text.getBytes(StandardCharsets.UTF_8));
  }
}
