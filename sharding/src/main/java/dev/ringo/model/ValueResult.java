package dev.ringo.model;

/** The outcome of a get of one value. */
public sealed interface ValueResult<V> {

  record Found<V>(V value) implements ValueResult<V> {}

  /** The key has no value. */
  record Missing<V>() implements ValueResult<V> {}

  record Failed<V>(Failure failure) implements ValueResult<V>, FailedResult {}
}
