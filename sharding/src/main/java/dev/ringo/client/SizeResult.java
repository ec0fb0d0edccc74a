package dev.ringo.client;

public sealed interface SizeResult {

  /** The sum of the partitions, each counted at one moment. */
  record Size(long keys) implements SizeResult {}

  record NotCounted(Failure failure) implements SizeResult, FailedResult {}
}
