package dev.ringo.model;

import akka.serialization.Serialization;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * A codec that uses Akka Serialization. Writes the serializer's id (32 bits), the length of the
 * manifest (32 bits), the manifest and the object; numbers are little-endian.
 */
record AkkaCodec<T>(Class<T> type, Serialization serialization) implements Codec<T> {

  @Override
  public byte[] encode(T value) {
    if (value == null) {
      throw new CodecException("cannot encode null as " + type.getName());
    }
    try {
      Serializer serializer = serialization.findSerializerFor(value);
      byte[] manifest = Serializers.manifestFor(serializer, value).getBytes(StandardCharsets.UTF_8);
      byte[] bytes = serialization.serialize(value).get();
      return ByteBuffer.allocate(2 * Integer.BYTES + manifest.length + bytes.length)
          .order(ByteOrder.LITTLE_ENDIAN)
          .putInt(serializer.identifier())
          .putInt(manifest.length)
          .put(manifest)
          .put(bytes)
          .array();
    } catch (Exception e) { // Serializers throw any exception, even undeclared checked ones.
      throw new CodecException("Akka cannot serialize " + type.getName() + ": " + e, e);
    }
  }

  @Override
  public T decode(byte[] bytes) {
    try {
      ByteBuffer buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
      int serializer = buffer.getInt();
      String manifest = new String(take(buffer, buffer.getInt()), StandardCharsets.UTF_8);
      byte[] payload = take(buffer, buffer.remaining());
      Object value = serialization.deserialize(payload, serializer, manifest).get();
      return type.cast(Objects.requireNonNull(value));
    } catch (Exception e) { // Serializers throw any exception, even undeclared checked ones.
      throw new CodecException(
          "Akka cannot deserialize " + type.getName() + " from these bytes: " + e, e);
    }
  }

  private static byte[] take(ByteBuffer buffer, int length) {
    if (length < 0 || length > buffer.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    buffer.get(bytes);
    return bytes;
  }
}
