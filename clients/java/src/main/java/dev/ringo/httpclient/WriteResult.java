package dev.ringo.httpclient;

/** The result of a write to a table. */
public sealed interface WriteResult {

  /** The write was done, and the key has this version now. */
  record Written(long version) implements WriteResult {}

  /**
   * The key has another version than the expected one, 0 if it has no value. Nothing was changed.
   */
  record Conflict(long version) implements WriteResult {}

  /** Nothing was changed and never will be. */
  record NotWritten(Failure failure) implements WriteResult {}

  /**
   * The outcome is unknown: the write may have been applied, or may be applied later. Read the key
   * before retrying.
   */
  record UnknownWrite(Failure failure) implements WriteResult {}
}
