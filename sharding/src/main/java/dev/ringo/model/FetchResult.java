package dev.ringo.model;

public sealed interface FetchResult<V> {

  /** The value of a key. Bytes must not be modified. */
  record Present<V>(long version, V value) implements FetchResult<V> {}

  record Absent<V>() implements FetchResult<V> {}

  record NotFetched<V>(Failure failure) implements FetchResult<V>, FailedResult {}
}
