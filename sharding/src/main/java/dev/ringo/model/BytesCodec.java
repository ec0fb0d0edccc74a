package dev.ringo.model;

/** A codec that leaves bytes as they are. */
enum BytesCodec implements Codec<byte[]> {
  INSTANCE;

  @Override
  public byte[] encode(byte[] value) {
    if (value == null) {
      throw new CodecException("cannot encode null as bytes");
    }
    return value;
  }

  @Override
  public byte[] decode(byte[] bytes) {
    return bytes;
  }
}
