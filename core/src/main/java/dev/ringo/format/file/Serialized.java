package dev.ringo.format.file;

import dev.ringo.format.FieldReader;
import dev.ringo.format.FieldWriter;

/**
 * A serialized object, with Akka's id of its serializer, and the manifest that this serializer gave
 * to it.
 */
public record Serialized(int serializer, String manifest, byte[] bytes) {

  public void writeTo(FieldWriter out) {
    out.int32(serializer);
    out.text(manifest);
    out.bytes(bytes);
  }

  /** Writes the object without the length of its bytes; only for the last field. */
  public void writeLastTo(FieldWriter out) {
    out.int32(serializer);
    out.text(manifest);
    out.raw(bytes);
  }

  public static Serialized read(FieldReader in) {
    return new Serialized(in.int32(), in.text(), in.bytes());
  }

  public static Serialized readLast(FieldReader in) {
    return new Serialized(in.int32(), in.text(), in.raw());
  }
}
