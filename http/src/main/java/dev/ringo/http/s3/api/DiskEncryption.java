package dev.ringo.http.s3.api;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.xml.XmlElement;
import dev.ringo.http.s3.xml.XmlWriter;
import dev.ringo.objects.Bucket;
import java.util.concurrent.CompletionStage;

/**
 * S3's server-side encryption with the store's own keys (SSE-S3). Ringo encrypts nothing, so it
 * confirms that either for all objects or for none.
 *
 * @param isDeclared whether the operator says that all disks are encrypted
 */
record DiskEncryption(boolean isDeclared) {

  private static final String HEADER = "x-amz-server-side-encryption";
  private static final String AES256 = "AES256";
  private static final String ROOT = "ServerSideEncryptionConfiguration";
  private static final String DEFAULT = "ApplyServerSideEncryptionByDefault";
  private static final String BUCKET_KEY = "BucketKeyEnabled";

  /** Throws NotImplemented if a write asks for an encryption that it would not get. */
  void check(S3Request request) {
    request
        .header(HEADER)
        .filter(algorithm -> !algorithm.isEmpty() && !request.isRead())
        .ifPresent(this::require);
  }

  /** Adds the algorithm to a reply about an object. */
  HttpResponse confirm(S3Request request, HttpResponse reply) {
    return isDeclared && !request.key().isEmpty()
        ? reply.addHeader(RawHeader.create(HEADER, AES256))
        : reply;
  }

  CompletionStage<HttpResponse> get(S3Request request, Bucket bucket) {
    require(AES256);
    return completedFuture(
        S3Replies.xml(
            XmlWriter.document(ROOT)
                .start("Rule")
                .start(DEFAULT)
                .add("SSEAlgorithm", AES256)
                .end()
                .add(BUCKET_KEY, false)));
  }

  /** Accepts only the configuration that every bucket has. */
  CompletionStage<HttpResponse> put(S3Request request, Bucket bucket) {
    require(AES256);
    return request
        .body()
        .document(
            Arguments.MAX_DOCUMENT_BYTES,
            body -> {
              checkRule(XmlElement.parse(body, ROOT).allow("Rule").requiredChild("Rule"));
              return completedFuture(S3Replies.OK);
            });
  }

  /** As in S3, a bucket without a configuration still has AES256. */
  CompletionStage<HttpResponse> delete(S3Request request, Bucket bucket) {
    require(AES256);
    return completedFuture(S3Replies.NO_CONTENT);
  }

  private void checkRule(XmlElement rule) {
    XmlElement method = rule.requiredChild(DEFAULT);
    require(method.requiredText("SSEAlgorithm"));
    if (!method.text("KMSMasterKeyID").orElse("").isEmpty()
        || Arguments.flag(BUCKET_KEY, rule.text(BUCKET_KEY))) {
      throw S3Error.NOT_IMPLEMENTED.exception(
          "Ringo manages no keys. Remove the KMS key and the bucket key.");
    }
  }

  private void require(String algorithm) {
    if (!isDeclared || !algorithm.equals(AES256)) {
      throw S3Error.NOT_IMPLEMENTED.exception(
          "Ringo does not encrypt. It accepts only AES256, and only if the operator has encrypted"
              + " all disks and set ringo.http.s3.encrypted-disks.");
    }
  }
}
