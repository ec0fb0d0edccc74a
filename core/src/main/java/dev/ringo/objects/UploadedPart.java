package dev.ringo.objects;

import dev.ringo.format.BlobRef;
import dev.ringo.format.Metadata;
import java.time.Instant;
import java.util.HexFormat;

/** A part of a multipart upload, without its bytes. */
public record UploadedPart(ObjectEntry entry) {

  /** Parts are numbered from 1 to this limit, with gaps allowed. */
  public static final int MAX_NUMBER = 10_000;

  /** The minimum size of each part of an object except the last. */
  public static final int MIN_BYTES = 5 * 1024 * 1024;

  private static final String NUMBER = "part";
  private static final String CRC = "crc32";
  private static final String SHA_256 = "sha256";

  /** Returns the metadata of a new part, given the digests of its bytes and further attributes. */
  public static Metadata describe(
      Upload upload, int number, BlobRef digests, Attributes attributes) {
    if (number < 1 || number > MAX_NUMBER) {
      throw new IllegalArgumentException("invalid part number " + number);
    }
    HexFormat hex = HexFormat.of();
    return upload
        .mark(EntryKind.PART, attributes)
        .with(NUMBER, Integer.toString(number))
        .with(CRC, hex.toHexDigits(digests.crc()))
        .with(SHA_256, hex.formatHex(digests.sha256()))
        .withEtag(hex.formatHex(digests.md5()))
        .applyTo(Metadata.NONE);
  }

  public int number() {
    return Integer.parseInt(attributes().get(NUMBER).orElseThrow());
  }

  /** Returns the size in bytes. */
  public long size() {
    return entry.length();
  }

  /** Returns the MD5 in lower-case hex. */
  public String etag() {
    return attributes().etag().orElseThrow();
  }

  public Instant lastModified() {
    return Instant.ofEpochSecond(entry.origin().seconds());
  }

  public Attributes attributes() {
    return entry.attributes();
  }

  long crc() {
    return HexFormat.fromHexDigitsToLong(attributes().get(CRC).orElseThrow());
  }

  byte[] sha256() {
    return HexFormat.of().parseHex(attributes().get(SHA_256).orElseThrow());
  }
}
