package dev.ringo.http.s3.api;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.headers.RawHeader;
import dev.ringo.http.s3.exchange.Checksum;
import dev.ringo.http.s3.exchange.ChecksumAlgorithm;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.xml.XmlWriter;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Upload;
import dev.ringo.objects.UploadedPart;
import java.security.MessageDigest;
import java.util.List;
import java.util.Optional;

/**
 * How the checksum of a multipart object follows from those of its parts.
 *
 * @param isComposite whether it is the checksum of their checksums, and not that of all bytes
 */
record UploadChecksum(ChecksumAlgorithm algorithm, boolean isComposite) {

  static final String ALGORITHM = "x-amz-checksum-algorithm";
  static final String TYPE = "x-amz-checksum-type";

  /** The attribute, such as {@code CRC32:COMPOSITE}. */
  private static final String NAME = "checksum-mode";

  private static final String COMPOSITE = "COMPOSITE";
  private static final String FULL_OBJECT = "FULL_OBJECT";

  /** Throws an S3 error if the algorithm does not support the type. */
  static UploadChecksum of(ChecksumAlgorithm algorithm, Optional<String> type) {
    boolean mayBeComposite = algorithm != ChecksumAlgorithm.CRC64NVME;
    String chosen = type.orElse(mayBeComposite ? COMPOSITE : FULL_OBJECT);
    if (!(chosen.equals(COMPOSITE) && mayBeComposite)
        && !(chosen.equals(FULL_OBJECT) && algorithm.isCrc())) {
      throw S3Error.INVALID_REQUEST.exception(algorithm + " does not support this checksum type.");
    }
    return new UploadChecksum(algorithm, chosen.equals(COMPOSITE));
  }

  static Optional<UploadChecksum> of(Upload upload) {
    return upload
        .attributes()
        .get(NAME)
        .map(text -> text.split(":", 2))
        .map(fields -> of(ChecksumAlgorithm.named(fields[0]), Optional.of(fields[1])));
  }

  static Optional<UploadChecksum> requestedBy(S3Request creation) {
    if (creation.header(TYPE).isPresent() && creation.header(ALGORITHM).isEmpty()) {
      throw S3Error.INVALID_REQUEST.exception(TYPE + " requires " + ALGORITHM + ".");
    }
    return creation
        .header(ALGORITHM)
        .map(name -> of(ChecksumAlgorithm.named(name), creation.header(TYPE)));
  }

  private String type() {
    return isComposite ? COMPOSITE : FULL_OBJECT;
  }

  Attributes addTo(Attributes upload) {
    return upload.with(NAME, algorithm + ":" + type());
  }

  List<HttpHeader> headers() {
    return List.of(RawHeader.create(ALGORITHM, algorithm.name()), RawHeader.create(TYPE, type()));
  }

  void write(XmlWriter xml) {
    xml.add("ChecksumAlgorithm", algorithm).add("ChecksumType", type());
  }

  /** Returns the object's checksum, without reading its bytes. */
  Checksum combine(List<UploadedPart> parts) {
    MessageDigest digest = algorithm.newDigest();
    if (isComposite) {
      parts.forEach(part -> digest.update(digestOf(part)));
      return new Checksum(
          algorithm, Checksum.of(algorithm, digest.digest()).value() + "-" + parts.size());
    }
    byte[] crc = digest.digest();
    for (UploadedPart part : parts) {
      crc = algorithm.combine(crc, digestOf(part), part.size());
    }
    return Checksum.of(algorithm, crc);
  }

  private byte[] digestOf(UploadedPart part) {
    return ObjectChecksum.of(part.attributes())
        .filter(sum -> sum.algorithm() == algorithm)
        .orElseThrow(
            () ->
                S3Error.INVALID_REQUEST.exception(
                    "Part "
                        + part.number()
                        + " was uploaded without a "
                        + algorithm
                        + " checksum."))
        .bytes();
  }
}
