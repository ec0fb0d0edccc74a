package dev.ringo.request.admin;

import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.clock.ClusterClock;
import dev.ringo.metadata.image.DomainImage;
import dev.ringo.model.CreateResult;
import dev.ringo.model.CreateResult.CreateFailed;
import dev.ringo.model.DeleteResult;
import dev.ringo.model.DeleteResult.Deleted;
import dev.ringo.model.DeleteResult.NotDeleted;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.PolicyResult;
import dev.ringo.model.ReplicaCountResult;
import dev.ringo.model.ReplicaCountResult.Count;
import dev.ringo.model.ReplicaCountResult.CountFailed;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.request.Refusals;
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
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Validates creations, deletions and policy changes, and maps their outcomes to results. */
public record DomainChanges(StatusClient client, Catalog catalog) {

  /**
   * Runs the creation of a domain or table under its next internal name. If another creator aborts
   * it, it joins that one, so that two creators never keep aborting each other.
   *
   * @param isSame whether an incomplete creation has the requested parameters and policy
   */
  public static <T> CompletionStage<T> withNewName(
      Catalog catalog,
      DomainName visibleName,
      Predicate<DomainImage> isSame,
      long deadline,
      Function<Failure, T> failed,
      Function<DomainName, CompletionStage<T>> creation) {
    return catalog
        .resolveNewName(visibleName, isSame, Erasures.remaining(deadline))
        .thenCompose(
            name -> {
              if (name.isEmpty()) {
                return CompletableFuture.completedFuture(
                    failed.apply(Refusals.of(Decision.UNAVAILABLE)));
              }
              return creation
                  .apply(name.get())
                  .thenCompose(
                      result ->
                          result instanceof FailedResult
                                  && catalog.isDeleted(name.get())
                                  && deadline - System.nanoTime() > 0
                              ? withNewName(
                                  catalog, visibleName, any -> true, deadline, failed, creation)
                              : CompletableFuture.completedFuture(result));
            });
  }

  /** Runs the creation of a domain, which gets all of a policy or is not created. */
  public CompletionStage<CreateResult> create(
      ChunkInfo first,
      List<PolicyChange> policy,
      long deadline,
      Supplier<CompletionStage<CreateResult>> creation) {
    Optional<Failure> invalid = validate(policy);
    if (invalid.isPresent()) {
      return CompletableFuture.completedFuture(new CreateFailed(invalid.get()));
    }
    return catalog
        .beginCreation(first, policy, Erasures.remaining(deadline))
        .thenCompose(
            outcome ->
                outcome == Decision.DONE
                    ? creation.get()
                    : CompletableFuture.completedFuture(new CreateFailed(Refusals.of(outcome))));
  }

  private Optional<Failure> validate(List<PolicyChange> changes) {
    Instant now = ClusterClock.get(client.system).now();
    if (changes.stream().anyMatch(change -> PolicyChange.locksTooLong(change, now))) {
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
    return catalog
        .delete(name, isTable, timeout)
        .thenApply(
            outcome ->
                outcome == Decision.DONE
                    ? new Deleted()
                    : new NotDeleted(Refusals.ofDeletion(outcome, catalog, catalog.current(name))));
  }

  CompletionStage<PolicyResult> changePolicyByName(
      DomainName visibleName, List<PolicyChange> changes, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    return catalog
        .resolveName(visibleName, timeout)
        .thenCompose(
            name ->
                name.isPresent()
                    ? changePolicy(name.get(), changes, Erasures.remaining(deadline))
                    : policyAfter(Decision.UNAVAILABLE, visibleName, deadline));
  }

  /** Takes an internal name, and never changes a successor. */
  CompletionStage<PolicyResult> changePolicy(
      DomainName domain, List<PolicyChange> changes, Duration timeout) {
    Optional<Failure> invalid = validate(changes);
    if (invalid.isPresent()) {
      return CompletableFuture.completedFuture(new PolicyResult.NotFound(invalid.get()));
    }
    long deadline = System.nanoTime() + timeout.toNanos();
    return catalog
        .changePolicy(domain, changes, timeout)
        .thenCompose(
            outcome ->
                outcome == Decision.DONE && !changes.isEmpty()
                    ? catalog.awaitLeases(domain).thenApply(any -> outcome)
                    : CompletableFuture.completedFuture(outcome))
        .thenCompose(outcome -> policyAfter(outcome, domain, deadline));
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
    return catalog
        .resolveName(name, timeout)
        .thenApply(
            resolved ->
                resolved
                    .flatMap(catalog::find)
                    .<ReplicaCountResult>map(
                        entry -> new Count(catalog.replicaCount(entry.firstChunk())))
                    .orElseGet(
                        () ->
                            new CountFailed(
                                Refusals.of(
                                    resolved.isPresent()
                                        ? Decision.NO_SUCH_DOMAIN
                                        : Decision.UNAVAILABLE))));
  }

  CompletionStage<ReplicaCountResult> setReplicaCount(
      DomainName name, int count, Duration timeout) {
    Optional<Failure> invalid = validateCount(name, count);
    if (invalid.isPresent()) {
      return CompletableFuture.completedFuture(new CountFailed(invalid.get()));
    }
    return catalog
        .setReplicaCount(name, count, timeout)
        .thenApply(outcome -> countAfter(outcome, catalog.current(name), count));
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
}
