package dev.ringo.http.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.http.exchange.AccessRecord;
import dev.ringo.http.s3.exchange.CopyHeader;
import dev.ringo.http.s3.exchange.S3Operation;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.signing.RequestHead;
import java.util.List;

/** Gives the access log the names of an S3 request on either port, as its operation sees them. */
final class S3Logging {

  private S3Logging() {}

  /** Records a head, whose request may yet be refused. */
  static void describe(RequestHead head, List<String> hosts, AccessRecord access) {
    access.forwardedFor = head.headers().get("x-forwarded-for");
    access.method = head.method();
    access.bucket = head.bucket(hosts).getBytes(UTF_8);
    access.key = head.key(hosts).getBytes(UTF_8);
    access.version = head.parameters().get("versionId");
  }

  static void describe(S3Request request, S3Operation operation, AccessRecord access) {
    access.operation = "s3:" + operation.name();
    // A form has its key in the body, and ignores the parameters.
    access.key = request.key().getBytes(UTF_8);
    access.version = request.parameter("versionId").orElse(null);
    CopyHeader.of(request)
        .filter(any -> operation.name().contains("Copy"))
        .ifPresent(
            source -> {
              access.sourceBucket = source.bucket();
              access.sourceKey = source.key();
              access.sourceVersion = source.version().orElse(null);
            });
  }
}
