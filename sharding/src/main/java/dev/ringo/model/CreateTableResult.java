package dev.ringo.model;

public sealed interface CreateTableResult {

  /** The table was created, by this call or by a concurrent one with the same options. */
  record TableCreated(int partitions, int replicas) implements CreateTableResult {}

  record TableExists(int partitions, int replicas) implements CreateTableResult {}

  /** The table was not created, except that it may exist after a timeout. */
  record TableNotCreated(Failure failure) implements CreateTableResult, FailedResult {}
}
