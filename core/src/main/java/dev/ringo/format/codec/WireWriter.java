package dev.ringo.format.codec;

import dev.ringo.format.FieldWriter;
import dev.ringo.replication.ChunkInfo;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * A writer of the basic values in messages and snapshots. {@link BinaryCodec} writes whole types.
 */
public final class WireWriter extends FieldWriter {

  /** Flags of a chunk. */
  static final int KEYCACHE = 1;

  static final int TABLE = 2;

  private final References references;

  public WireWriter(ByteBuffer buffer, References references) {
    super(buffer);
    this.references = references;
  }

  /** Encodes a value without actor references; {@code bytes} is a size hint. */
  public static byte[] toBytes(Consumer<WireWriter> encoder, int bytes) {
    return encode(buffer -> new WireWriter(buffer, null), encoder, bytes);
  }

  void flag(boolean value) {
    int8(value ? 1 : 0);
  }

  void int64s(long[] values) {
    int32(values.length);
    for (long value : values) {
      int64(value);
    }
  }

  void optionalInt32(OptionalInt value) {
    flag(value.isPresent());
    value.ifPresent(this::int32);
  }

  void reference(Object reference) {
    bytes(references.pathOf(reference));
  }

  void chunkInfo(ChunkInfo info) {
    bytes(info.domain().bytes());
    int64(info.number());
    int32(info.nrepl());
    int8((info.keycache() ? KEYCACHE : 0) | (info.isTable() ? TABLE : 0));
    flag(info.noindex());
    int64(info.creation());
    if (info.isTable()) {
      int32(info.partitions());
    }
  }
}
