package dev.ringo.httpclient;

/** The outcome of an erasure. */
public sealed interface EraseResult {

  /**
   * The values can no longer be read.
   *
   * @param values how many were erased, at least
   * @param isComplete false while some nodes still have to remove them from their files
   */
  record Erased(long values, boolean isComplete) implements EraseResult {}

  /** Nothing was erased and never will be. */
  record NotErased(Failure failure) implements EraseResult {}

  /** The values may have been erased, or may be erased later. */
  record UnknownErasure(Failure failure) implements EraseResult {}
}
