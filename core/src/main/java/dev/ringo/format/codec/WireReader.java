package dev.ringo.format.codec;

import dev.ringo.format.FieldReader;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import java.nio.ByteBuffer;
import java.util.OptionalInt;

/** A reader of values that a {@link WireWriter} wrote. */
public final class WireReader extends FieldReader {

  private final References references;

  public WireReader(ByteBuffer buffer, References references) {
    super(buffer);
    this.references = references;
  }

  /** Creates a reader of bytes without references to actors. */
  public static WireReader of(byte[] bytes) {
    return new WireReader(ByteBuffer.wrap(bytes), null);
  }

  boolean flag() {
    return int8() == 1;
  }

  long[] int64s() {
    long[] values = new long[length()];
    for (int i = 0; i < values.length; i++) {
      values[i] = int64();
    }
    return values;
  }

  OptionalInt optionalInt32() {
    return flag() ? OptionalInt.of(int32()) : OptionalInt.empty();
  }

  Object reference() {
    return references.referenceOf(text());
  }

  ChunkInfo chunkInfo() {
    DomainName domain = DomainName.of(bytes());
    long number = int64();
    int nrepl = int32();
    int flags = int8();
    boolean keycache = (flags & WireWriter.KEYCACHE) != 0;
    boolean noindex = flag();
    long creation = int64();
    int partitions = (flags & WireWriter.TABLE) != 0 ? int32() : 0;
    return new ChunkInfo(domain, number, nrepl, keycache, noindex, creation, partitions);
  }
}
