package dev.ringo.replica;

import akka.serialization.SerializerWithStringManifest;
import dev.ringo.format.codec.BinaryCodec;
import dev.ringo.replica.memory.Promises.Gone;
import dev.ringo.replica.memory.Promises.Made;
import dev.ringo.replica.memory.Promises.Reserved;
import java.io.NotSerializableException;
import java.util.Map;

/**
 * Serializes the events and snapshots of the {@link PromiseLedger}, as specified in {@code
 * docs/disk-format.md}. Neither the manifests nor the payloads depend on Java names.
 */
public final class LedgerSerializer extends SerializerWithStringManifest {

  private static final Map<String, Class<?>> TYPES =
      Map.of(
          "reserved", Reserved.class,
          "created", Made.class,
          "removed", Gone.class,
          "snapshot", PromiseLedger.Facts.class);

  @Override
  public int identifier() {
    return 7467;
  }

  @Override
  public String manifest(Object value) {
    return TYPES.entrySet().stream()
        .filter(type -> type.getValue().isInstance(value))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("not a ledger record: " + value))
        .getKey();
  }

  @Override
  public byte[] toBinary(Object value) {
    return encode(value.getClass(), value);
  }

  private static <T> byte[] encode(Class<T> type, Object value) {
    return BinaryCodec.of(type).encode(type.cast(value));
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    Class<?> type = TYPES.get(manifest);
    if (type == null) {
      throw new NotSerializableException("unknown ledger manifest: " + manifest);
    }
    return BinaryCodec.of(type).read(bytes);
  }
}
