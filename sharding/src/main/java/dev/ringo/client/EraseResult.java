package dev.ringo.client;


/** The outcome of the erasure of a key. */
public sealed interface EraseResult {

  /**
   * The erasure is decided, and cannot be undone.
   *
   * @param values how many values a get found before the erasure, in half of its time
   */
  record Erased(ErasureReport report, long values) implements EraseResult {}

  /**
   * After {@link Failure.Reason#TIMEOUT} the erasure may be decided or not; otherwise it is not.
   */
  record NotErased(Failure failure) implements EraseResult, FailedResult {}
}
