package dev.ringo.http.s3.exchange;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.ring.DomainName;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The body of a request, which can be read once. A consumer is called only after the length, the
 * signatures, Content-MD5 and the checksum have been verified; otherwise the stage fails with an
 * {@link S3Exception}. The body counts towards the upload budget until the consumer's stage ends.
 */
public interface S3Body {

  /**
   * The content of an object or a part.
   *
   * @param upload its file, if any, must be passed to a put or deleted, unless the consumer fails
   *     with a 4xx error
   * @param length in bytes
   * @param checksum the one that the client sent
   */
  record Payload(Uploads.Upload upload, long length, byte[] md5, Optional<Checksum> checksum) {}

  /** Receives an object or a part for a domain. A large one is spooled. */
  default CompletionStage<HttpResponse> object(
      DomainName domain, Function<Payload, CompletionStage<HttpResponse>> consumer) {
    return object(domain, Optional.empty(), consumer);
  }

  /**
   * Receives an object or a part whose checksum must have an algorithm, if one is given. It is
   * computed if the client sends none.
   */
  CompletionStage<HttpResponse> object(
      DomainName domain,
      Optional<ChecksumAlgorithm> algorithm,
      Function<Payload, CompletionStage<HttpResponse>> consumer);

  /** Returns the declared limit on the length of the content in bytes, or 0 if there is none. */
  long maxLength();

  /** Returns content with a {@link #maxLength} as a stream, which the caller must verify. */
  ContentStream stream(Optional<ChecksumAlgorithm> algorithm);

  /** Receives a document, which may be empty, into memory. */
  CompletionStage<HttpResponse> document(
      int maxBytes, Function<byte[], CompletionStage<HttpResponse>> consumer);

  /** Receives the document of CompleteMultipartUpload, whose checksum header is the object's. */
  CompletionStage<HttpResponse> partList(
      int maxBytes, Function<byte[], CompletionStage<HttpResponse>> consumer);
}
