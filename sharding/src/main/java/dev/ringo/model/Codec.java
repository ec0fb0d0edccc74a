package dev.ringo.model;

import akka.actor.typed.ActorSystem;
import akka.serialization.SerializationExtension;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;

/**
 * Converts keys or values of a type to and from bytes; {@code null} is not allowed. Ringo compares
 * and stores only bytes, so a codec for keys must encode equal keys as equal bytes. Must be
 * thread-safe.
 */
public interface Codec<T> {

  /**
   * Encodes a value. The returned bytes must not change afterwards.
   *
   * @throws CodecException if the value cannot be encoded
   */
  byte[] encode(T value);

  /**
   * Decodes a value. Must not change the given bytes.
   *
   * @throws CodecException if the bytes are not an encoded value
   */
  T decode(byte[] bytes);

  /** Returns a codec that leaves bytes as they are. */
  static Codec<byte[]> bytes() {
    return BytesCodec.INSTANCE;
  }

  /** Returns a codec for UTF-8. Refuses invalid Unicode, such as an unpaired surrogate. */
  static Codec<String> utf8() {
    return Utf8Codec.INSTANCE;
  }

  /**
   * Returns a Jackson JSON codec: records and beans, {@code java.time} as text, properties and maps
   * sorted by name. Ignores unknown properties, so that values from a newer version of the type can
   * be read.
   */
  static <T> Codec<T> json(Class<T> type) {
    return new JsonCodec<>(
        JsonCodec.MAPPER.writerFor(type), JsonCodec.MAPPER.readerFor(type), type.getTypeName());
  }

  /** Returns a codec that uses the given mapper, for JSON or any other Jackson format. */
  static <T> Codec<T> json(TypeReference<T> type, ObjectMapper mapper) {
    ObjectWriter writer = mapper.writerFor(type);
    ObjectReader reader = mapper.readerFor(type);
    return new JsonCodec<>(writer, reader, type.getType().getTypeName());
  }

  /**
   * Returns a codec that uses the serializers of an actor system. The bytes name the serializer and
   * the manifest, so the type may get another serializer later. For Akka applications only, and not
   * for keys: most serializers do not encode equal objects as equal bytes.
   */
  static <T> Codec<T> akka(Class<T> type, ActorSystem<?> system) {
    return new AkkaCodec<>(type, SerializationExtension.get(system));
  }
}
