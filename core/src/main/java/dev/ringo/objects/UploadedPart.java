package dev.ringo.objects;

import dev.ringo.format.BlobRef;
import dev.ringo.format.Metadata;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A part of a multipart upload, without its bytes. One that exceeds the limit of a value is stored
 * as segments, followed by an empty entry that commits them.
 */
public record UploadedPart(ObjectEntry entry, List<UploadedPart> segments) {

  /** Parts are numbered from 1 to this limit, with gaps allowed. */
  public static final int MAX_NUMBER = 10_000;

  /** The minimum size of each part of an object except the last. */
  public static final int MIN_BYTES = 5 * 1024 * 1024;

  private static final String NUMBER = "part";
  private static final String CRC = "crc32";
  private static final String SHA_256 = "sha256";
  private static final String SEGMENT_OF = "segment-of";
  private static final String COMMITS = "commits";
  private static final String SIZE = "part-size";

  public UploadedPart(ObjectEntry entry) {
    this(entry, List.of());
  }

  /** Returns the attributes of a segment. Each attempt to upload a part has an id of its own. */
  public static Attributes segmentOf(String attempt) {
    return Attributes.NONE.with(SEGMENT_OF, attempt);
  }

  /** Returns the attributes of the entry that commits an attempt, given its size in bytes. */
  public static Attributes commitOf(String attempt, long size) {
    return Attributes.NONE.with(COMMITS, attempt).with(SIZE, Long.toString(size));
  }

  Optional<String> attemptOfSegment() {
    return attributes().get(SEGMENT_OF);
  }

  Optional<String> committedAttempt() {
    return attributes().get(COMMITS);
  }

  /** Returns the segments, if any, and then this part's own entry. */
  Stream<UploadedPart> entries() {
    return Stream.concat(segments.stream(), Stream.of(this));
  }

  boolean hasAllSegments() {
    return entries().mapToLong(it -> it.entry.length()).sum() == size();
  }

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
        .withEtag(attributes.etag().orElse(hex.formatHex(digests.md5())))
        .applyTo(Metadata.NONE);
  }

  public int number() {
    return Integer.parseInt(attributes().get(NUMBER).orElseThrow());
  }

  /** Returns the size in bytes. */
  public long size() {
    return attributes().get(SIZE).map(Long::valueOf).orElse(entry.length());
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
