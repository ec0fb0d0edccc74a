package dev.ringo.model;

/** The outcome of a request that failed, or that may have failed. */
public interface FailedResult {

  Failure failure();

  /** Whether an outcome says that there is no such domain or table. */
  static boolean isNoSuchDomain(Object outcome) {
    return outcome instanceof FailedResult failed
        && failed.failure().reason() == Failure.Reason.NO_SUCH_DOMAIN;
  }

  /** Returns an outcome if it is a success; throws a {@link ReadException} otherwise. */
  static <R> R orThrow(R outcome) {
    if (outcome instanceof FailedResult failed) {
      throw new ReadException(failed.failure());
    }
    return outcome;
  }

  /** Whether an outcome is a transient failure that can be retried. */
  static boolean isRetryable(Object outcome) {
    return outcome instanceof FailedResult failed && failed.failure().isRetryable();
  }
}
