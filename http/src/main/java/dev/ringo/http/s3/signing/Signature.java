package dev.ringo.http.s3.signing;

import dev.ringo.http.s3.exchange.S3Error;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The claim that a request was made with an access key. */
public interface Signature {

  /**
   * Reads the signature in a request's head, without verifying it; empty if there is none.
   *
   * @param endpoints the host names whose subdomains are buckets
   * @throws dev.ringo.http.s3.exchange.S3Exception if it is malformed
   */
  static Optional<Signature> in(RequestHead head, List<String> endpoints) {
    String header = head.header("authorization").orElse("");
    if (header.startsWith("AWS ")
        || (header.isEmpty() && head.parameters().containsKey("AWSAccessKeyId"))) {
      return Optional.of(SignatureV2.of(head, endpoints));
    }
    return header.isEmpty() && !head.parameters().containsKey("X-Amz-Algorithm")
        ? Optional.empty()
        : Optional.of(SignatureV4.of(head));
  }

  String keyId();

  /** Returns the session token that comes with a temporary access key. */
  Optional<String> sessionToken();

  boolean isVersion2();

  /** Throws an S3 error unless the signature is valid at a time. */
  void checkTime(Instant now);

  /** Whether the request was signed with a secret access key. */
  boolean isMadeWith(String secret);

  /** Returns the verifier for the chunks of the request's body. */
  default SignatureChain chain(String secret) {
    throw S3Error.INVALID_REQUEST.exception("Signed chunks need Signature V4.");
  }
}
