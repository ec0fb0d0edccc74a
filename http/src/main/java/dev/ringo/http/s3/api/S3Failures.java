package dev.ringo.http.s3.api;

import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.xml.MalformedXmlException;
import dev.ringo.model.ReadException;
import dev.ringo.objects.ObjectException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Translates the exceptions of the object store and the XML parser to S3's errors. */
final class S3Failures {

  private S3Failures() {}

  /** Returns the error for an exception; empty if it is a bug. */
  static Optional<S3Exception> translate(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof ObjectException refused) {
      return Optional.of(errorOf(refused.reason()).exception(refused.getMessage()));
    } else if (cause instanceof ReadException failed) {
      return Optional.of(S3Exception.of(failed.failure()));
    } else if (cause instanceof MalformedXmlException) {
      return Optional.of(S3Error.MALFORMED_XML.exception(cause.getMessage()));
    }
    return S3Exception.causing(failure);
  }

  static <T> CompletionStage<T> rethrow(Throwable failure) {
    return CompletableFuture.failedFuture(
        translate(failure).map(Throwable.class::cast).orElse(failure));
  }

  private static S3Error errorOf(ObjectException.Reason reason) {
    return switch (reason) {
      case NO_SUCH_KEY -> S3Error.NO_SUCH_KEY;
      case NO_SUCH_VERSION -> S3Error.NO_SUCH_VERSION;
      case DELETE_MARKER -> S3Error.METHOD_NOT_ALLOWED;
      case PRECONDITION_FAILED -> S3Error.PRECONDITION_FAILED;
      case DENIED -> S3Error.ACCESS_DENIED;
      case INVALID_BUCKET_STATE -> S3Error.INVALID_BUCKET_STATE;
      case BUCKET_NOT_EMPTY -> S3Error.BUCKET_NOT_EMPTY;
      case QUOTA_EXCEEDED -> S3Error.QUOTA_EXCEEDED;
      case TOO_LARGE -> S3Error.METADATA_TOO_LARGE;
      case PART_TOO_SMALL -> S3Error.ENTITY_TOO_SMALL;
      case INVALID_PART -> S3Error.INVALID_PART;
      case NO_SUCH_UPLOAD -> S3Error.NO_SUCH_UPLOAD;
    };
  }
}
