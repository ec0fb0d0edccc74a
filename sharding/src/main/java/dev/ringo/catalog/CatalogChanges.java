package dev.ringo.catalog;

import static dev.ringo.catalog.Catalog.DECISION_TIMEOUT;
import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.cluster.ddata.GSet;
import akka.cluster.ddata.typed.javadsl.Replicator.WriteMajority;
import dev.ringo.cluster.ClusterView;
import dev.ringo.retention.Decision;
import dev.ringo.retention.PolicyChange;
import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Deletions and retention policy changes, which a storage node applies on a majority of the nodes.
 */
record CatalogChanges(Catalog catalog, SharedData shared, ClusterView nodes) {

  /** Looks up a domain or table on a majority of the nodes, and checks its kind. */
  private CompletionStage<Decision> lookUp(DomainName visibleName, boolean isTable) {
    return catalog
        .refreshName(visibleName, DECISION_TIMEOUT)
        .thenCompose(
            hasQuorum ->
                hasQuorum
                    ? catalog.refresh(catalog.current(visibleName), DECISION_TIMEOUT)
                    : completedFuture(false))
        .thenApply(
            hasQuorum -> {
              Optional<CatalogEntry> found = catalog.find(catalog.current(visibleName));
              if (!hasQuorum) {
                return Decision.UNAVAILABLE;
              } else if (found.isEmpty()) {
                return Decision.NO_SUCH_DOMAIN;
              }
              return found.get().table() == isTable ? Decision.DONE : Decision.OTHER_KIND;
            });
  }

  /** Deletes a domain or table, unless a lock or a legal hold forbids it. */
  CompletionStage<Decision> delete(DomainName visibleName, boolean isExact, boolean isTable) {
    return lookUp(visibleName, isTable)
        .thenCompose(
            found -> {
              DomainName internalName = catalog.current(visibleName);
              if (isExact && !internalName.equals(visibleName)) {
                // An earlier attempt has deleted it, or the sender's name was out of date.
                boolean isFree = found == Decision.NO_SUCH_DOMAIN;
                return isFree ? markDeleted(visibleName) : completedFuture(Decision.UNKNOWN);
              }
              return found == Decision.DONE
                  ? deleteIfAllowed(internalName)
                  : completedFuture(found);
            });
  }

  private CompletionStage<Decision> deleteIfAllowed(DomainName internalName) {
    return catalog
        .timeFor(internalName, DECISION_TIMEOUT)
        .thenApply(now -> catalog.policy(internalName).checkRemoval(Optional.empty(), now))
        .thenCompose(
            allowed ->
                allowed == Decision.DONE ? markDeleted(internalName) : completedFuture(allowed));
  }

  private CompletionStage<Decision> markDeleted(DomainName internalName) {
    return shared
        .update(
            SharedKeys.DELETED.of(internalName.baseName()),
            GSet.<String>create(),
            new WriteMajority(DECISION_TIMEOUT),
            DECISION_TIMEOUT,
            names -> names.add(internalName.latin1()))
        .thenCompose(
            isWritten -> {
              catalog.delete(internalName);
              return isWritten
                  ? CatalogHost.broadcastDeletion(nodes, internalName)
                      .thenApply(announced -> Decision.DONE)
                  : completedFuture(Decision.UNKNOWN);
            });
  }

  /** Changes the retention policy of a domain, unless a lock forbids it. */
  CompletionStage<Decision> change(
      DomainName visibleName, boolean isExact, List<PolicyChange> changes) {
    return lookUp(visibleName, false)
        .thenCompose(
            found -> {
              DomainName internalName = catalog.current(visibleName);
              if (isExact && !internalName.equals(visibleName)) {
                return completedFuture(Decision.UNKNOWN);
              }
              Decision allowed =
                  found == Decision.DONE ? catalog.policy(internalName).check(changes) : found;
              return changes.isEmpty() || allowed != Decision.DONE
                  ? completedFuture(allowed)
                  : update(internalName, changes)
                      .thenApply(isDone -> isDone ? Decision.DONE : Decision.UNKNOWN);
            });
  }

  CompletionStage<Boolean> update(DomainName internalName, List<PolicyChange> changes) {
    return shared.update(
        SharedKeys.POLICIES.of(internalName.baseName()),
        PolicySet.EMPTY,
        new WriteMajority(DECISION_TIMEOUT),
        DECISION_TIMEOUT,
        policies -> {
          PolicySet changed = policies.with(internalName, changes);
          catalog.learn(changed);
          return changed;
        });
  }
}
