package dev.ringo.catalog;

import akka.serialization.SerializerWithStringManifest;
import dev.ringo.ring.DomainName;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Serializes buckets deterministically, because Akka's replicator compares digests. */
public final class BucketSerializer extends SerializerWithStringManifest {

  private static final String MANIFEST = "1";
  private static final int KEYCACHE = 1;
  private static final int NOINDEX = 2;
  private static final int TABLE = 4;

  @Override
  public int identifier() {
    return 7465;
  }

  @Override
  public String manifest(Object bucket) {
    return MANIFEST;
  }

  @Override
  public byte[] toBinary(Object bucket) {
    return encode((Bucket) bucket);
  }

  static byte[] encode(Bucket bucket) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    try {
      for (CatalogEntry entry : bucket.entries()) {
        byte[] name = entry.domain().bytes();
        out.writeShort(name.length);
        out.write(name);
        out.writeShort(entry.nrepl());
        out.writeByte(
            (entry.keycache() ? KEYCACHE : 0)
                | (entry.noindex() ? NOINDEX : 0)
                | (entry.table() ? TABLE : 0));
        out.writeLong(entry.creation());
        out.writeLong(entry.chunks());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    if (!manifest.equals(MANIFEST)) {
      throw new NotSerializableException("unknown bucket format " + manifest);
    }
    return decode(bytes);
  }

  static Bucket decode(byte[] bytes) {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
    List<CatalogEntry> entries = new ArrayList<>();
    try {
      while (in.available() > 0) {
        entries.add(entry(in));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Bucket.of(entries);
  }

  private static CatalogEntry entry(DataInputStream in) throws IOException {
    DomainName domain = DomainName.of(in.readNBytes(in.readUnsignedShort()));
    int nrepl = in.readUnsignedShort();
    int flags = in.readUnsignedByte();
    return new CatalogEntry(
        domain,
        nrepl,
        (flags & KEYCACHE) != 0,
        (flags & NOINDEX) != 0,
        in.readLong(),
        in.readLong(),
        (flags & TABLE) != 0);
  }
}
