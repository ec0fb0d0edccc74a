package dev.ringo.client;


public sealed interface DeleteResult {

  /**
   * The domain or table is deleted, and its name is free. Its copies are removed within seconds,
   * and those on missing nodes when these return.
   */
  record Deleted() implements DeleteResult {}

  /** After {@link Failure.Reason#TIMEOUT} the name may be deleted, now or later, or not. */
  record NotDeleted(Failure failure) implements DeleteResult, FailedResult {}
}
