package dev.ringo.http.s3.api;

import dev.ringo.bucket.MultipartUploads;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.s3.exchange.Checksum;
import dev.ringo.http.s3.exchange.ChecksumAlgorithm;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.xml.XmlElement;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Upload;
import dev.ringo.objects.UploadedPart;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A request to complete an upload, which verifies what the client says about the object. */
final class Completion implements MultipartUploads.Finisher {

  static final String SIZE = "x-amz-mp-object-size";

  /** Enough for the maximum number of parts with checksums and indentation. */
  static final int MAX_BYTES = UploadedPart.MAX_NUMBER * 300;

  private static final String[] FIELDS =
      Stream.concat(
              Stream.of("PartNumber", "ETag"),
              Stream.of(ChecksumAlgorithm.values()).map(name -> "Checksum" + name))
          .toArray(String[]::new);

  private final S3Request request;
  private final SortedMap<Integer, String> etags = new TreeMap<>();
  private final Map<Integer, List<Checksum>> checksums = new HashMap<>();

  /** Parses the list of parts. If it names a part again, as after a resend, the last one counts. */
  Completion(S3Request request, byte[] body) {
    this.request = request;
    for (XmlElement part :
        XmlElement.parse(body, "CompleteMultipartUpload").allow("Part").children("Part")) {
      int number = Arguments.partNumber(part.allow(FIELDS).requiredText("PartNumber").strip());
      if (!etags.isEmpty() && number < etags.lastKey()) {
        throw S3Error.INVALID_PART_ORDER.exception("The parts must be in ascending order.");
      }
      etags.put(number, part.requiredText("ETag").strip().replace("\"", ""));
      checksums.put(
          number,
          Stream.of(ChecksumAlgorithm.values())
              .flatMap(
                  name ->
                      part
                          .text("Checksum" + name)
                          .filter(value -> !value.isBlank())
                          .map(value -> new Checksum(name, value.strip()))
                          .stream())
              .toList());
    }
    if (etags.isEmpty()) {
      throw S3Error.MALFORMED_XML.exception("An object needs at least one part.");
    }
  }

  SortedMap<Integer, String> etags() {
    return etags;
  }

  @Override
  public Attributes attributesOf(Upload upload, List<UploadedPart> parts) {
    Initiator.check(request, upload, Permission.WRITE);
    for (UploadedPart part : parts) {
      if (!ObjectChecksum.of(part.attributes()).stream()
          .toList()
          .containsAll(checksums.get(part.number()))) {
        throw S3Error.INVALID_PART.exception("Part " + part.number() + " has another checksum.");
      }
    }
    Optional<Checksum> checksum =
        UploadChecksum.of(upload)
            .or(
                () ->
                    Checksum.in(request.headers())
                        .map(
                            sum ->
                                UploadChecksum.of(
                                    sum.algorithm(), request.header(UploadChecksum.TYPE))))
            .map(mode -> mode.combine(parts));
    Attributes object =
        ObjectChecksum.addTo(upload.attributes(), checksum)
            .withSize(parts.stream().mapToLong(UploadedPart::size).sum());
    verify(object);
    return object;
  }

  /** Throws an S3 error unless an object has the size and the checksum in the headers. */
  void verify(Attributes object) {
    String size = object.size().orElseThrow().toString();
    if (!request.header(SIZE).orElse(size).equals(size)) {
      throw S3Error.INVALID_REQUEST.exception(
          "The parts have " + size + " bytes, unlike " + SIZE + ".");
    }
    Optional<Checksum> actual = ObjectChecksum.of(object);
    Optional<String> type = request.header(UploadChecksum.TYPE);
    Optional<Checksum> expected = Checksum.in(request.headers());
    // Clients may omit the number of parts.
    Optional<Checksum> counted =
        expected.map(sum -> new Checksum(sum.algorithm(), sum.value() + "-" + etags.size()));
    if ((type.isPresent() && !type.equals(actual.map(ObjectChecksum::typeOf)))
        || (expected.isPresent() && !actual.equals(expected) && !actual.equals(counted))) {
      throw S3Error.BAD_DIGEST.exception("The object has another checksum or checksum type.");
    }
  }
}
