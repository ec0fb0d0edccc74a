package dev.ringo.http.s3.exchange;

import akka.stream.javadsl.Source;
import akka.util.ByteString;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The content of an object that is too large to be received as one value.
 *
 * @param bytes can be run once, and are not verified yet
 * @param verify must be called after the stream has ended. Throws an {@link S3Exception} if the
 *     content must not be stored
 */
public record ContentStream(Source<ByteString, ?> bytes, Supplier<Verified> verify) {

  /** The digests of the whole content. */
  public record Verified(byte[] md5, Optional<Checksum> checksum) {
    public String etag() {
      return HexFormat.of().formatHex(md5);
    }
  }
}
