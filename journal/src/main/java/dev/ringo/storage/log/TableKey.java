package dev.ringo.storage.log;

import dev.ringo.format.Frame;
import java.util.Arrays;

/** A table's key, for use in maps. The bytes are shared and never written to. */
public final class TableKey {

  private final byte[] bytes;
  private final int hash;

  public TableKey(byte[] bytes) {
    this.bytes = bytes;
    // Arrays.hashCode has only 51,406 values for the first three million binary numbers.
    this.hash = Frame.crcOf(bytes);
  }

  public byte[] bytes() {
    return bytes;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof TableKey key && hash == key.hash && Arrays.equals(bytes, key.bytes);
  }

  @Override
  public int hashCode() {
    return hash;
  }
}
