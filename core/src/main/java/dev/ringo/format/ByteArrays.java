package dev.ringo.format;

import java.nio.ByteBuffer;
import java.util.List;

/** Joins arrays that are never changed. */
public final class ByteArrays {

  private ByteArrays() {}

  /** Copies each part once. A single part is returned as it is. */
  public static byte[] concat(List<byte[]> parts) {
    if (parts.size() == 1) {
      return parts.get(0);
    }
    ByteBuffer all = ByteBuffer.allocate(length(parts));
    parts.forEach(all::put);
    return all.array();
  }

  public static int length(List<byte[]> parts) {
    int length = 0;
    for (byte[] part : parts) {
      length = Math.addExact(length, part.length);
    }
    return length;
  }
}
