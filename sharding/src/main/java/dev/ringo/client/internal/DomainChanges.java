package dev.ringo.client.internal;

import dev.ringo.catalog.Catalog;
import dev.ringo.client.CreateResult;
import dev.ringo.client.CreateResult.CreateFailed;
import dev.ringo.client.DeleteResult;
import dev.ringo.client.DeleteResult.Deleted;
import dev.ringo.client.DeleteResult.NotDeleted;
import dev.ringo.client.FailedResult;
import dev.ringo.client.Failure;
import dev.ringo.client.PolicyResult;
import dev.ringo.client.ReadException;
import dev.ringo.client.ReplicaCountResult;
import dev.ringo.client.ReplicaCountResult.Count;
import dev.ringo.client.ReplicaCountResult.CountFailed;
import dev.ringo.cluster.ClusterClock;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.Decision;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.BuiltInTables;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends creations, deletions and retention policy changes, and retries them until their timeout.
 */
record DomainChanges(StatusClient client, Catalog catalog) {

  private static final Duration RETRY_BACKOFF = Duration.ofMillis(600);

  /** Runs the creation of a domain, which gets all of a policy or is not created. */
  CompletionStage<CreateResult> create(
      ChunkInfo first,
      List<PolicyChange> policy,
      long deadline,
      Supplier<CompletionStage<CreateResult>> creation) {
    Optional<Failure> invalid = validate(policy);
    if (invalid.isPresent()) {
      return CompletableFuture.completedFuture(new CreateFailed(invalid.get()));
    }
    return this.<CreateResult>withRetries(
            first.domain(),
            deadline,
            remaining ->
                catalog
                    .stagePolicy(first, policy, remaining)
                    .thenCompose(
                        staged ->
                            staged == Decision.DONE
                                ? creation.get()
                                : CompletableFuture.completedFuture(
                                    new CreateFailed(Refusals.of(staged)))),
            CreateFailed::new)
        .thenCompose(
            result ->
                result instanceof CreateResult.Created
                    ? catalog
                        .completeCreation(first, !policy.isEmpty(), Erasures.remaining(deadline))
                        .thenApply(any -> result)
                    : CompletableFuture.completedFuture(result));
  }

  private Optional<Failure> validate(List<PolicyChange> changes) {
    Instant now = ClusterClock.get(client.system).now();
    if (changes.stream().anyMatch(change -> change.locksTooLong(now))) {
      return Optional.of(
          new Failure(
              Failure.Reason.INVALID,
              "a compliance lock must end within %s years, because it can never be shortened"
                  .formatted(PolicyChange.MAX_COMPLIANCE_YEARS)));
    }
    return Optional.of(RetentionPolicy.NONE.check(changes))
        .filter(decision -> decision != Decision.DONE)
        .map(Refusals::of);
  }

  CompletionStage<DeleteResult> delete(DomainName name, boolean isTable, Duration timeout) {
    return withRetries(
        name,
        System.nanoTime() + timeout.toNanos(),
        remaining ->
            catalog
                .delete(name, isTable, remaining)
                .thenApply(
                    outcome ->
                        outcome == Decision.DONE
                            ? new Deleted()
                            : new NotDeleted(
                                Refusals.of(
                                    outcome,
                                    catalog.policy(catalog.current(name)),
                                    Optional.empty()))),
        NotDeleted::new);
  }

  CompletionStage<PolicyResult> changePolicy(
      DomainName domain, List<PolicyChange> changes, Duration timeout) {
    Optional<Failure> invalid = validate(changes);
    if (invalid.isPresent()) {
      return CompletableFuture.completedFuture(new PolicyResult.NotFound(invalid.get()));
    }
    long deadline = System.nanoTime() + timeout.toNanos();
    return withRetries(
        domain,
        deadline,
        remaining ->
            catalog
                .changePolicy(domain, changes, remaining)
                .thenCompose(
                    outcome ->
                        outcome == Decision.DONE && !changes.isEmpty()
                            ? catalog.awaitLeases(domain).thenApply(any -> outcome)
                            : CompletableFuture.completedFuture(outcome))
                .thenCompose(outcome -> policyAfter(outcome, catalog.current(domain), deadline)),
        PolicyResult.NotFound::new);
  }

  private CompletionStage<PolicyResult> policyAfter(
      Decision outcome, DomainName internalName, long deadline) {
    if (outcome != Decision.DONE) {
      return CompletableFuture.completedFuture(new PolicyResult.NotFound(Refusals.of(outcome)));
    }
    return catalog
        .timeFor(internalName, Erasures.remaining(deadline))
        .thenApply(now -> new PolicyResult.Found(catalog.policy(internalName), now));
  }

  CompletionStage<ReplicaCountResult> replicaCount(DomainName name, Duration timeout) {
    return withRetries(
        name,
        System.nanoTime() + timeout.toNanos(),
        remaining ->
            catalog
                .readReplicaCount(name, remaining)
                .thenApply(
                    read ->
                        read.outcome() == Decision.DONE
                            ? new Count(read.replicas())
                            : new CountFailed(Refusals.of(read.outcome()))),
        CountFailed::new);
  }

  CompletionStage<ReplicaCountResult> setReplicaCount(
      DomainName name, int count, Duration timeout) {
    Optional<Failure> invalid = validateCount(name, count);
    if (invalid.isPresent()) {
      return CompletableFuture.completedFuture(new CountFailed(invalid.get()));
    }
    return withRetries(
        name,
        System.nanoTime() + timeout.toNanos(),
        remaining ->
            catalog
                .setReplicaCount(name, count, remaining)
                .thenApply(outcome -> countAfter(outcome, catalog.current(name), count)),
        CountFailed::new);
  }

  private ReplicaCountResult countAfter(Decision outcome, DomainName internalName, int requested) {
    return outcome == Decision.DONE
        ? new Count(catalog.changedCount(internalName).orElse(requested))
        : new CountFailed(Refusals.ofCount(outcome, catalog.policy(internalName)));
  }

  private Optional<Failure> validateCount(DomainName name, int count) {
    if (count < 1 || (count > ChunkInfo.MAX_REPLICAS && count != ChunkInfo.ALL)) {
      return Optional.of(
          new Failure(
              Failure.Reason.INVALID,
              "the replica count must be from 1 to %s, not %s"
                  .formatted(ChunkInfo.MAX_REPLICAS, count)));
    } else if (BuiltInTables.ALL.contains(name.baseName())
        || BuiltInTables.TOKENS.equals(name.baseName())) {
      return Optional.of(
          new Failure(Failure.Reason.INVALID, "the replica count of a system table is fixed"));
    }
    return Optional.empty();
  }

  /**
   * Retries a request that reached no majority. Also retries a "no such domain" result until the
   * owner confirms it, because the catalog may be incomplete, especially while nodes are missing.
   */
  private <T> CompletionStage<T> withRetries(
      DomainName name,
      long deadline,
      Function<Duration, CompletionStage<T>> request,
      Function<Failure, T> failed) {
    Supplier<CompletionStage<T>> retry =
        () -> client.view.after(RETRY_BACKOFF, () -> withRetries(name, deadline, request, failed));
    return request
        .apply(Erasures.remaining(deadline))
        .thenCompose(
            result -> {
              if (FailedResult.isNoSuchDomain(result)) {
                return client
                    .newestChunk(name, Erasures.remaining(deadline))
                    .thenCompose(chunk -> retry.get())
                    .exceptionally(error -> failed.apply(ReadException.failureOf(error)));
              }
              boolean hasTime = Erasures.remaining(deadline).compareTo(RETRY_BACKOFF) > 0;
              if (!hasNoMajority(result)) {
                return CompletableFuture.completedFuture(result);
              }
              return hasTime
                  ? retry.get()
                  : CompletableFuture.completedFuture(
                      Refusals.ofPause(catalog).map(failed).orElse(result));
            });
  }

  /** Whether a request had no effect because it reached no majority. */
  private static boolean hasNoMajority(Object result) {
    return result instanceof FailedResult failed
        && failed.failure().reason() == Failure.Reason.UNAVAILABLE;
  }
}
