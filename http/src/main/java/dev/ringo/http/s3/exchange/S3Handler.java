package dev.ringo.http.s3.exchange;

/** Maps authenticated requests to operations. */
@FunctionalInterface
public interface S3Handler {

  /**
   * Selects an operation. Must have no effect, as the caller's permission is checked afterwards.
   *
   * @throws S3Exception if the request is not supported
   */
  S3Operation route(S3Request request);
}
