package dev.ringo.http.s3.exchange;

import dev.ringo.retention.BucketRules;
import dev.ringo.ring.DomainName;
import java.util.concurrent.CompletionStage;

/** Maps authenticated requests to operations. */
public interface S3Handler {

  /**
   * Selects an operation. Must have no effect, as the caller's permission is checked afterwards.
   *
   * @throws S3Exception if the request is not supported
   */
  S3Operation route(S3Request request);

  /** Returns the current rules of a bucket; none if it does not exist. */
  CompletionStage<BucketRules> rulesOf(DomainName bucket);
}
