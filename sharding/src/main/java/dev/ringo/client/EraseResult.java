package dev.ringo.client;

/** The result of erasing a key. */
public sealed interface EraseResult {

  /**
   * The erasure is committed and cannot be undone.
   *
   * @param values number of values found before the erasure; counting stops after half of the
   *     timeout
   */
  record Erased(ErasureReport report, long values) implements EraseResult {}

  /**
   * After {@link Failure.Reason#TIMEOUT} the outcome is unknown; after any other reason nothing was
   * erased.
   */
  record NotErased(Failure failure) implements EraseResult, FailedResult {}
}
