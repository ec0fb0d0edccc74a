package dev.ringo.format;

import java.nio.ByteBuffer;

/** The digest of a caller's idempotency key: the first 128 bits of its SHA-256 (FIPS 180-4). */
public record IdempotencyKey(long high, long low) {

  public static IdempotencyKey of(byte[] callersKey) {
    return read(ByteBuffer.wrap(Digests.sha256().digest(callersKey)));
  }

  public byte[] metadataFrame() {
    byte[] value = ByteBuffer.allocate(2 * Long.BYTES).putLong(high).putLong(low).array();
    return Frame.control(Frame.METADATA, value);
  }

  static IdempotencyKey of(Frame metadataFrame) {
    return read(ByteBuffer.wrap(metadataFrame.value()));
  }

  private static IdempotencyKey read(ByteBuffer bytes) {
    return new IdempotencyKey(bytes.getLong(), bytes.getLong());
  }
}
