package dev.ringo.format;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** A reader of what a {@link FieldWriter} wrote; {@link BufferUnderflowException} at the end. */
public class FieldReader {

  /** Thrown when a length is negative or exceeds the bytes left. */
  private static final class WrongLengthException extends BufferUnderflowException {
    private static final long serialVersionUID = 1L;

    private final String message;

    WrongLengthException(String message) {
      this.message = message;
    }

    @Override
    public String getMessage() {
      return message;
    }
  }

  private final ByteBuffer buffer;

  public FieldReader(ByteBuffer buffer) {
    this.buffer = buffer.order(ByteOrder.LITTLE_ENDIAN);
  }

  public FieldReader(byte[] bytes) {
    this(ByteBuffer.wrap(bytes));
  }

  public final int int8() {
    return buffer.get();
  }

  public final int int32() {
    return buffer.getInt();
  }

  public final long int64() {
    return buffer.getLong();
  }

  /** Reads a length, or a number of items of a byte or more; at most the bytes left. */
  public final int length() {
    return checked(buffer.getInt());
  }

  private int checked(int length) {
    if (length < 0 || length > buffer.remaining()) {
      throw new WrongLengthException(length + " where " + buffer.remaining() + " bytes are left");
    }
    return length;
  }

  public final byte[] bytes() {
    return take(length());
  }

  /** Reads all bytes that are left. */
  public final byte[] raw() {
    return take(buffer.remaining());
  }

  public final byte[] take(int length) {
    byte[] taken = new byte[checked(length)];
    buffer.get(taken);
    return taken;
  }

  public final String text() {
    return new String(bytes(), StandardCharsets.UTF_8);
  }
}
