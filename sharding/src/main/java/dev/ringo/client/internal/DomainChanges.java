package dev.ringo.client.internal;

import dev.ringo.client.DeleteResult;
import dev.ringo.client.RulesResult;
import dev.ringo.catalog.Catalog;
import dev.ringo.retention.Decision;
import dev.ringo.retention.RuleChange;
import dev.ringo.client.DeleteResult.Deleted;
import dev.ringo.client.DeleteResult.NotDeleted;
import dev.ringo.client.FailedResult;
import dev.ringo.client.Failure;
import dev.ringo.client.ReadException;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** A client's deletions and changes of rules, which it repeats until their timeout. */
record DomainChanges(StatusClient client, Catalog catalog) {

  private static final Duration PAUSE = Duration.ofMillis(600);

  CompletionStage<DeleteResult> delete(DomainName name, boolean isTable, Duration timeout) {
    return surely(
        name,
        System.nanoTime() + timeout.toNanos(),
        left ->
            catalog
                .delete(name, isTable, left)
                .thenApply(
                    outcome ->
                        outcome == Decision.DONE
                            ? new Deleted()
                            : new NotDeleted(
                                Refusals.of(
                                    outcome,
                                    catalog.rules(catalog.current(name)),
                                    Optional.empty()))),
        NotDeleted::new);
  }

  CompletionStage<RulesResult> changeRules(
      DomainName domain, List<RuleChange> changes, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    return surely(
        domain,
        deadline,
        left ->
            catalog
                .changeRules(domain, changes, left)
                .thenCompose(outcome -> rulesAfter(outcome, catalog.current(domain), deadline)),
        RulesResult.NotFound::new);
  }

  private CompletionStage<RulesResult> rulesAfter(Decision outcome, DomainName kept, long due) {
    if (outcome != Decision.DONE) {
      return CompletableFuture.completedFuture(new RulesResult.NotFound(Refusals.of(outcome)));
    }
    return catalog
        .timeFor(kept, Erasures.left(due))
        .thenApply(now -> new RulesResult.Found(catalog.rules(kept), now));
  }

  /**
   * Repeats a request that most nodes did not answer. Repeats one that finds no such domain or
   * table until the owner agrees: the nodes' list may lack some, above all those of missing nodes.
   */
  private <T> CompletionStage<T> surely(
      DomainName name,
      long deadline,
      Function<Duration, CompletionStage<T>> request,
      Function<Failure, T> failed) {
    Supplier<CompletionStage<T>> again =
        () -> client.view.after(PAUSE, () -> surely(name, deadline, request, failed));
    return request
        .apply(Erasures.left(deadline))
        .thenCompose(
            result -> {
              if (FailedResult.isNoSuchDomain(result)) {
                return client
                    .newestChunk(name, Erasures.left(deadline))
                    .thenCompose(there -> again.get())
                    .exceptionally(unsure -> failed.apply(ReadException.failureOf(unsure)));
              }
              boolean hasTime = Erasures.left(deadline).compareTo(PAUSE) > 0;
              return hasTime && lacksMajority(result)
                  ? again.get()
                  : CompletableFuture.completedFuture(result);
            });
  }

  /** Whether a request had no effect because most nodes did not answer. */
  private static boolean lacksMajority(Object result) {
    return result instanceof FailedResult failed
        && failed.failure().reason() == Failure.Reason.UNAVAILABLE;
  }
}
