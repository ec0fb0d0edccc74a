package dev.ringo.http.s3.exchange;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.headers.RawHeader;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * A checksum as in S3's headers.
 *
 * @param value big-endian, in base64
 */
public record Checksum(ChecksumAlgorithm algorithm, String value) {

  private static final String PREFIX = "x-amz-checksum-";

  public static Checksum of(ChecksumAlgorithm algorithm, byte[] digest) {
    return new Checksum(algorithm, Base64.getEncoder().encodeToString(digest));
  }

  /**
   * Returns the checksum among headers with lower-case names. Its value is not validated.
   *
   * @throws S3Exception if there are several
   */
  public static Optional<Checksum> in(Map<String, String> headers) {
    Optional<Checksum> found = Optional.empty();
    for (ChecksumAlgorithm algorithm : ChecksumAlgorithm.values()) {
      String value = headers.get(algorithm.header());
      if (value != null) {
        if (found.isPresent()) {
          throw S3Error.INVALID_REQUEST.exception("A request can have only one checksum.");
        }
        found = Optional.of(new Checksum(algorithm, value));
      }
    }
    return found;
  }

  /** Throws NotImplemented if a header has or names a checksum that could not be verified. */
  public static void checkSupported(String header, String value) {
    switch (header) {
      case PREFIX + "mode", PREFIX + "type" -> {}
      case PREFIX + "algorithm", "x-amz-sdk-checksum-algorithm" -> ChecksumAlgorithm.named(value);
      default -> {
        if (header.startsWith(PREFIX)) {
          ChecksumAlgorithm.named(header.substring(PREFIX.length()));
        }
      }
    }
  }

  public byte[] bytes() {
    return Base64.getDecoder().decode(value);
  }

  public HttpHeader header() {
    return RawHeader.create(algorithm.header(), value);
  }
}
