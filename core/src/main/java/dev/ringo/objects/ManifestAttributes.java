package dev.ringo.objects;

import dev.ringo.format.CrcPolynomial;
import dev.ringo.format.Digests;
import dev.ringo.format.EntryId;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The attributes of a manifest, which describe the object without its {@link PartList}. */
public record ManifestAttributes(Attributes attributes) {

  /** Further unused parts are reclaimed only with the object. */
  static final int MAX_UNUSED = 256;

  private static final String CRC = "crc32";
  private static final String UNUSED = "unused";
  private static final CrcPolynomial CRC_32 = new CrcPolynomial(0xedb88320L, Integer.SIZE);

  /** Adds what follows from the parts to an object's attributes. An ETag that it has is kept. */
  static Attributes of(Attributes object, List<UploadedPart> parts, Stream<EntryId> unused) {
    long crc = 0;
    for (UploadedPart part : parts.stream().flatMap(UploadedPart::entries).toList()) {
      crc = CRC_32.combine(crc, part.crc(), part.entry().length());
    }
    return object
        .withSize(parts.stream().mapToLong(UploadedPart::size).sum())
        .withEtag(
            object.etag().orElseGet(() -> etagOf(parts.stream().map(UploadedPart::etag).toList())))
        .with(CRC, HexFormat.of().toHexDigits((int) crc))
        .with(
            UNUSED,
            unused.limit(MAX_UNUSED).map(EntryId::toString).collect(Collectors.joining(" ")));
  }

  /** Returns S3's entity tag: the MD5 of the parts' MD5 digests, a hyphen, and their number. */
  static String etagOf(Collection<String> partEtags) {
    byte[] digests = HexFormat.of().parseHex(String.join("", partEtags));
    return HexFormat.of().formatHex(Digests.md5().digest(digests)) + "-" + partEtags.size();
  }

  /** Whether it has the size and the CRC-32, without which the object cannot be read. */
  public boolean isComplete() {
    return attributes.size().isPresent()
        && attributes.get(CRC).filter(it -> it.matches("\\p{XDigit}{8}")).isPresent();
  }

  /** Returns the CRC-32 of the whole object. */
  public int crc() {
    return HexFormat.fromHexDigits(attributes.get(CRC).orElseThrow());
  }

  /** Returns the origins of the upload's parts that are known not to be in the object. */
  public List<EntryId> unused() {
    return attributes.get(UNUSED).stream()
        .flatMap(ids -> Stream.of(ids.split(" ")))
        .filter(id -> id.matches("[0-9A-F]{1,16}"))
        .map(id -> new EntryId(HexFormat.fromHexDigitsToLong(id)))
        .toList();
  }

  /** Whether a part of the upload is known not to be in the object. */
  boolean excludes(EntryId part) {
    return attributes
        .get(UNUSED)
        .filter(ids -> (" " + ids + " ").contains(" " + part + " "))
        .isPresent();
  }
}
