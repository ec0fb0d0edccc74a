package dev.ringo.catalog;

import dev.ringo.retention.Decision;
import dev.ringo.retention.RuleChange;
import static dev.ringo.catalog.Catalog.DECIDE_TIMEOUT;
import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.cluster.ddata.GSet;
import akka.cluster.ddata.typed.javadsl.Replicator.WriteMajority;
import dev.ringo.cluster.ClusterView;
import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Deletions and changes of rules, which a node with copies decides with most other nodes. */
record CatalogChanges(Catalog catalog, SharedData shared, ClusterView nodes) {

  /** Looks a domain or table of this kind up at a majority of the nodes. */
  private CompletionStage<Decision> lookUp(DomainName given, boolean isTable) {
    return catalog
        .refreshName(given, DECIDE_TIMEOUT)
        .thenCompose(
            isSure ->
                isSure
                    ? catalog.refresh(catalog.current(given), DECIDE_TIMEOUT)
                    : completedFuture(false))
        .thenApply(
            isSure -> {
              Optional<CatalogEntry> found = catalog.find(catalog.current(given));
              if (!isSure) {
                return Decision.UNAVAILABLE;
              } else if (found.isEmpty()) {
                return Decision.NO_SUCH_DOMAIN;
              }
              return found.get().table() == isTable ? Decision.DONE : Decision.OTHER_KIND;
            });
  }

  /** Deletes a domain or table, unless a lock or a legal hold forbids it. */
  CompletionStage<Decision> delete(DomainName given, boolean isExact, boolean isTable) {
    return lookUp(given, isTable)
        .thenCompose(
            found -> {
              DomainName kept = catalog.current(given);
              if (isExact && !kept.equals(given)) {
                // An earlier attempt has deleted it, or the sender's name was out of date.
                boolean isFree = found == Decision.NO_SUCH_DOMAIN;
                return isFree ? markDeleted(given) : completedFuture(Decision.UNKNOWN);
              }
              return found == Decision.DONE ? deleteIfAllowed(kept) : completedFuture(found);
            });
  }

  private CompletionStage<Decision> deleteIfAllowed(DomainName kept) {
    return catalog
        .timeFor(kept, DECIDE_TIMEOUT)
        .thenApply(now -> catalog.rules(kept).removal(Optional.empty(), now))
        .thenCompose(
            allowed -> allowed == Decision.DONE ? markDeleted(kept) : completedFuture(allowed));
  }

  private CompletionStage<Decision> markDeleted(DomainName kept) {
    return shared
        .update(
            SharedKeys.DELETED.of(kept.given()),
            GSet.<String>create(),
            new WriteMajority(DECIDE_TIMEOUT),
            DECIDE_TIMEOUT,
            names -> names.add(kept.latin1()))
        .thenCompose(
            isWritten -> {
              catalog.delete(kept);
              return isWritten
                  ? CatalogHost.tellAll(nodes, kept).thenApply(announced -> Decision.DONE)
                  : completedFuture(Decision.UNKNOWN);
            });
  }

  /** Changes the rules of a domain, unless a lock forbids it. */
  CompletionStage<Decision> change(DomainName given, boolean isExact, List<RuleChange> changes) {
    return lookUp(given, false)
        .thenCompose(
            found -> {
              DomainName kept = catalog.current(given);
              if (isExact && !kept.equals(given)) {
                return completedFuture(Decision.UNKNOWN);
              }
              Decision allowed =
                  found == Decision.DONE ? catalog.rules(kept).check(changes) : found;
              return changes.isEmpty() || allowed != Decision.DONE
                  ? completedFuture(allowed)
                  : update(kept, changes)
                      .thenApply(isDone -> isDone ? Decision.DONE : Decision.UNKNOWN);
            });
  }

  CompletionStage<Boolean> update(DomainName kept, List<RuleChange> changes) {
    return shared.update(
        SharedKeys.RULES.of(kept.given()),
        RuleSet.EMPTY,
        new WriteMajority(DECIDE_TIMEOUT),
        DECIDE_TIMEOUT,
        rules -> {
          RuleSet changed = rules.with(kept, changes);
          catalog.learn(changed);
          return changed;
        });
  }
}
