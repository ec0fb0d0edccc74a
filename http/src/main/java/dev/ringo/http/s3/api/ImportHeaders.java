package dev.ringo.http.s3.api;

import dev.ringo.http.exchange.Permission;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.objects.Attributes;
import java.time.Instant;
import java.util.Optional;

/**
 * The headers with which an administrator gives a new version the time, ETag and checksum that it
 * has in another store.
 */
public final class ImportHeaders {

  /** In seconds since 1970. Such a version does not get the bucket's default retention. */
  public static final String MODIFIED = "x-amz-ringo-modified";

  /** Without quotes. */
  public static final String ETAG = "x-amz-ringo-etag";

  /** A checksum that the new parts cannot reproduce, such as {@code CRC32:AAAAAA==-3}. */
  public static final String CHECKSUM = "x-amz-ringo-checksum";

  private ImportHeaders() {}

  static Attributes addTo(Attributes attributes, S3Request request) {
    Attributes dated =
        read(request, MODIFIED, "[0-9]{1,10}")
            .map(Long::valueOf)
            .map(Instant::ofEpochSecond)
            .map(attributes::withModified)
            .orElse(attributes);
    return ObjectChecksum.addTo(
        read(request, ETAG, "[-\\w+/=.]{1,128}").map(dated::withEtag).orElse(dated),
        read(request, CHECKSUM, "\\w+:[\\p{Alnum}+/=]{8,44}(-\\d{1,5})?")
            .map(ObjectChecksum::parse));
  }

  private static Optional<String> read(S3Request request, String name, String format) {
    Optional<String> value = request.header(name);
    value.ifPresent(any -> request.at(request.bucket(), "").require(Permission.ADMIN));
    if (value.isPresent() && !value.get().matches(format)) {
      throw Arguments.invalid(name + " must match " + format + ".");
    }
    return value;
  }
}
