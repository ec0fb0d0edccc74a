package dev.ringo.catalog;

import static dev.ringo.catalog.Catalog.DECISION_TIMEOUT;
import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.cluster.ddata.GSet;
import akka.cluster.ddata.typed.javadsl.Replicator.WriteAll;
import akka.cluster.ddata.typed.javadsl.Replicator.WriteConsistency;
import akka.cluster.ddata.typed.javadsl.Replicator.WriteMajority;
import dev.ringo.cluster.ClusterView;
import dev.ringo.membership.StoreId;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.Decision;
import dev.ringo.retention.PolicyChange;
import dev.ringo.retention.ReplicaCount;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.retention.WriteFence;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletions and retention policy changes, which a storage node applies on a majority of the nodes.
 */
record CatalogChanges(Catalog catalog, SharedData shared, ClusterView nodes) {

  private static final Logger LOG = LoggerFactory.getLogger(Catalog.class);

  /** How long one attempt to mark the first bucket waits for the members. Clients retry. */
  private static final Duration NOTICE_TIMEOUT = Duration.ofSeconds(1);

  /** Looks up a domain or table on a majority of the nodes, and checks its kind. */
  CompletionStage<Decision> lookUp(DomainName visibleName, boolean isTable) {
    return catalog
        .refreshName(catalog.current(visibleName), DECISION_TIMEOUT)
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

  /** Looks up a domain. If the changes make it a bucket, all members must expect buckets first. */
  private CompletionStage<Decision> lookUpFor(DomainName visibleName, List<PolicyChange> changes) {
    if (!changes.contains(PolicyChange.MARK_BUCKET)
        && !changes.contains(PolicyChange.OBJECT_LOCK)) {
      return lookUp(visibleName, false);
    }
    return nodes
        .buckets()
        .announce()
        .completeOnTimeout(false, NOTICE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .thenCompose(
            isAnnounced ->
                isAnnounced ? lookUp(visibleName, false) : completedFuture(Decision.NODES_MISSING));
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
    return ifRemovable(
        internalName,
        seen ->
            seen.hasObjectLock()
                ? completedFuture(Decision.OBJECT_LOCK)
                : unpinAndDelete(internalName, seen));
  }

  /** Runs a deletion with the policy whose locks and holds allow it. */
  private CompletionStage<Decision> ifRemovable(
      DomainName internalName, Function<RetentionPolicy, CompletionStage<Decision>> deletion) {
    return catalog
        .timeFor(internalName, DECISION_TIMEOUT)
        .thenCompose(
            now -> {
              RetentionPolicy seen = catalog.policy(internalName);
              Decision allowed = seen.checkRemoval(Optional.empty(), now);
              if (allowed != Decision.DONE) {
                return completedFuture(allowed);
              }
              return nodes.reachesMajorityOfKnownNodes()
                  ? deletion.apply(seen)
                  : completedFuture(Decision.UNAVAILABLE);
            });
  }

  private CompletionStage<Decision> unpinAndDelete(DomainName internalName, RetentionPolicy seen) {
    if (seen.conflicts().unpin().equals(seen)) {
      return markDeleted(internalName);
    }
    return update(internalName, any -> seen.conflicts().unpin())
        .thenCompose(
            isDone -> isDone ? markDeleted(internalName) : completedFuture(Decision.UNKNOWN));
  }

  /** See {@link Catalog#deleteIfEmpty}. */
  CompletionStage<Decision> deleteIfEmpty(
      DomainName internalName,
      List<StoreId> unchecked,
      Supplier<CompletionStage<Boolean>> isEmpty) {
    return lookUp(internalName, false)
        .thenCompose(
            found -> {
              if (catalog.isDeleted(internalName)) {
                return completedFuture(Decision.NO_SUCH_DOMAIN);
              }
              return found == Decision.DONE
                  ? ifRemovable(
                      internalName,
                      seen ->
                          deleteBehind(
                              new WriteFence(new WriteFence(seen).closeWithout(unchecked)),
                              internalName,
                              isEmpty))
                  : completedFuture(found);
            });
  }

  private CompletionStage<Decision> deleteBehind(
      WriteFence fence, DomainName internalName, Supplier<CompletionStage<Boolean>> isEmpty) {
    return update(internalName, any -> fence.policy())
        .thenCompose(
            isClosed ->
                isClosed
                    ? isEmpty
                        .get()
                        .thenCompose(
                            empty ->
                                empty
                                    ? deleteUnlessOpened(fence, internalName)
                                    : completedFuture(Decision.NOT_EMPTY))
                    : completedFuture(Decision.UNAVAILABLE))
        .whenComplete(
            (outcome, failure) -> {
              if (!catalog.isDeleted(internalName)) {
                openFence(internalName);
              }
            });
  }

  /** The check only spares the domain a tombstone that a pin would revoke. */
  private CompletionStage<Decision> deleteUnlessOpened(WriteFence fence, DomainName internalName) {
    return catalog
        .refreshName(internalName, DECISION_TIMEOUT)
        .thenCompose(
            isRead ->
                isRead && !fence.hasOpenedIn(catalog.policy(internalName).conflicts().confirm())
                    ? unpinAndDelete(internalName, fence.policy())
                    : completedFuture(isRead ? Decision.NOT_EMPTY : Decision.UNAVAILABLE));
  }

  /** See {@link Catalog#openFence}. */
  CompletionStage<Boolean> openFence(DomainName internalName) {
    return catalog
        .refreshName(internalName, DECISION_TIMEOUT)
        .thenCompose(
            isRead ->
                isRead
                        && new WriteFence(catalog.policy(internalName)).isClosed()
                        && !catalog.isDeleted(internalName)
                    ? updateAndPin(internalName, before -> new WriteFence(before).open(self()))
                    : completedFuture(isRead));
  }

  /** See {@link Catalog#pin}. */
  CompletionStage<Boolean> pin(DomainName internalName) {
    return catalog
        .refreshName(internalName, DECISION_TIMEOUT)
        .thenCompose(
            isRead ->
                isRead && !catalog.isDeleted(internalName)
                    ? updateAndPin(internalName, before -> before.conflicts().pin(self()))
                    : completedFuture(false));
  }

  private CompletionStage<Decision> markDeleted(DomainName internalName) {
    String name = internalName.latin1();
    return shared
        .update(
            SharedKeys.DELETED.of(internalName.baseName()),
            GSet.<String>create(),
            new WriteMajority(DECISION_TIMEOUT),
            DECISION_TIMEOUT,
            names -> names.add(name))
        .thenCompose(
            isWritten -> {
              catalog.delete(internalName);
              return isWritten ? announceDeletion(internalName) : completedFuture(Decision.UNKNOWN);
            });
  }

  /** Reads the policy once more, because a concurrent lock or hold revokes the deletion. */
  private CompletionStage<Decision> announceDeletion(DomainName internalName) {
    return catalog
        .refreshName(internalName, DECISION_TIMEOUT)
        .thenCompose(
            isRead ->
                isRead
                    ? confirmPins(internalName, catalog.policy(internalName))
                    : completedFuture(false))
        .thenCompose(
            isSettled ->
                CatalogHost.broadcastDeletion(nodes, internalName, catalog.policy(internalName))
                    .thenApply(
                        any -> isSettled ? outcomeOfDeletion(internalName) : Decision.UNKNOWN));
  }

  private Decision outcomeOfDeletion(DomainName internalName) {
    return catalog.isDeleted(internalName) ? Decision.DONE : Decision.LOCKED;
  }

  /**
   * Like {@link #update}, for a change that may pin the domain. It proposes the pins and then reads
   * the tombstones, and a deletion does the reverse, so at least one sees the other.
   */
  private CompletionStage<Boolean> updateAndPin(
      DomainName internalName, UnaryOperator<RetentionPolicy> change) {
    AtomicReference<RetentionPolicy> proposed = new AtomicReference<>();
    return update(
            internalName,
            before -> {
              proposed.set(before.conflicts().propose(change));
              return proposed.get();
            })
        .thenCompose(
            isDone ->
                isDone && proposed.get().conflicts().hasUnconfirmedPins()
                    ? confirmUnlessDeleted(internalName, proposed.get())
                    : completedFuture(isDone));
  }

  private CompletionStage<Boolean> confirmUnlessDeleted(
      DomainName internalName, RetentionPolicy proposed) {
    return catalog
        .refreshName(internalName, DECISION_TIMEOUT)
        .thenCompose(
            isRead ->
                isRead && !catalog.isDeleted(internalName)
                    ? confirmPins(internalName, proposed)
                    : completedFuture(false));
  }

  private CompletionStage<Boolean> confirmPins(DomainName internalName, RetentionPolicy seen) {
    return seen.conflicts().hasUnconfirmedPins()
        ? update(internalName, any -> seen.conflicts().confirm())
        : completedFuture(true);
  }

  /**
   * Changes the retention policy of a domain, unless a lock forbids it.
   *
   * @param basedOn the {@link RetentionPolicy#versionOf version} that the sender has read. A resent
   *     change is refused if that is outdated, because it would undo a later change
   */
  CompletionStage<Decision> change(
      DomainName visibleName, boolean isExact, List<PolicyChange> changes, Optional<Long> basedOn) {
    return lookUpFor(visibleName, changes)
        .thenCompose(
            found -> {
              DomainName internalName = catalog.current(visibleName);
              if (isExact && !internalName.equals(visibleName)) {
                return completedFuture(Decision.UNKNOWN);
              }
              Decision allowed =
                  found == Decision.DONE ? catalog.policy(internalName).check(changes) : found;
              if (allowed == Decision.DONE && locksNativeDomain(internalName, changes)) {
                return checkOnAllNodes(internalName, changes)
                    .thenCompose(
                        checked ->
                            checked == Decision.DONE
                                ? apply(internalName, changes, basedOn)
                                : completedFuture(checked));
              }
              return changes.isEmpty() || allowed != Decision.DONE
                  ? completedFuture(allowed)
                  : apply(internalName, changes, basedOn);
            });
  }

  private boolean locksNativeDomain(DomainName internalName, List<PolicyChange> changes) {
    RetentionPolicy policy = catalog.policy(internalName);
    return policy.getsObjectLockBy(changes)
        && new dev.ringo.objects.Bucket(internalName, policy).isNative();
  }

  /**
   * Marks a bucket on all nodes, and then reads from all. So an erasure either learns of the bucket
   * when it writes its own mark, or that mark is found.
   */
  private CompletionStage<Decision> checkOnAllNodes(
      DomainName internalName, List<PolicyChange> changes) {
    if (!nodes.missing().isEmpty()) {
      return completedFuture(Decision.NODES_MISSING);
    }
    return update(
            internalName,
            new WriteAll(DECISION_TIMEOUT),
            before -> before.with(List.of(PolicyChange.MARK_BUCKET)))
        .thenCompose(
            isMarked -> isMarked ? catalog.refreshPolicy(internalName) : completedFuture(false))
        .thenApply(
            isRead ->
                isRead && nodes.missing().isEmpty()
                    ? catalog.policy(internalName).check(changes)
                    : Decision.NODES_MISSING);
  }

  private CompletionStage<Decision> apply(
      DomainName internalName, List<PolicyChange> changes, Optional<Long> basedOn) {
    if (!nodes.reachesMajorityOfKnownNodes()) {
      return completedFuture(Decision.UNAVAILABLE);
    }
    AtomicBoolean isOutdated = new AtomicBoolean();
    return updateAndPin(
            internalName,
            before -> {
              isOutdated.set(
                  catalog.isDeleted(internalName)
                      || basedOn
                          .filter(version -> version < before.versionOf(changes))
                          .isPresent());
              return isOutdated.get() ? before : changed(before, changes);
            })
        .thenApply(
            isDone -> {
              Decision written = isDone ? Decision.DONE : Decision.UNKNOWN;
              return isOutdated.get() ? Decision.UNAVAILABLE : written;
            });
  }

  private RetentionPolicy changed(RetentionPolicy before, List<PolicyChange> changes) {
    return before.conflicts().change(changes, self());
  }

  private NodeId self() {
    return nodes.self().orElseThrow().id();
  }

  /** See {@link Catalog#stagePolicy}. */
  CompletionStage<Decision> stage(ChunkInfo first, List<PolicyChange> changes) {
    return lookUpFor(first.domain(), changes)
        .thenCompose(
            found -> {
              if (found == Decision.NODES_MISSING) {
                return completedFuture(found);
              } else if (catalog.find(first.domain()).isPresent()) {
                // The creation will fail.
                return completedFuture(Decision.DONE);
              } else if (found == Decision.UNAVAILABLE || !nodes.reachesMajorityOfKnownNodes()) {
                return completedFuture(Decision.UNAVAILABLE);
              }
              RetentionPolicy policy = RetentionPolicy.NONE.conflicts().change(changes, self());
              return update(first.domain(), any -> policy.stagedFor(first.creation()))
                  .thenApply(isDone -> isDone ? Decision.DONE : Decision.UNAVAILABLE);
            });
  }

  /** See {@link Catalog#completeCreation}. */
  CompletionStage<Decision> complete(ChunkInfo first) {
    DomainName name = first.domain();
    return catalog
        .refreshName(name, DECISION_TIMEOUT)
        .thenCompose(
            any ->
                updateAndPin(
                    name, before -> catalog.isDeleted(name) ? before : created(before, first)))
        .thenApply(isDone -> isDone ? Decision.DONE : Decision.UNKNOWN);
  }

  private RetentionPolicy created(RetentionPolicy before, ChunkInfo first) {
    RetentionPolicy active = before.activatedFor(first.creation());
    return catalog.mayBeSplit()
        ? new ReplicaCount(active)
            .created(first, self())
            .conflicts()
            .created(self(), first.creation())
        : active;
  }

  /** Applies and logs an expiry, unless the policy on which it is based has changed. */
  CompletionStage<Boolean> expire(
      DomainName internalName, List<PolicyChange> changes, RetentionPolicy seen) {
    RetentionPolicy after = seen.with(changes);
    long[] expired = seen.live(0, after.first()).filter(after::isExpired).toArray();
    if (expired.length > 0 && catalog.removalPause().isPresent()) {
      return completedFuture(false);
    }
    return update(
        internalName,
        before -> {
          if (!before.equals(seen)) {
            return before;
          }
          for (long chunk : expired) {
            LOG.info(
                "Chunk {} of {} expired (keep: {} s, keep-size: {} bytes; 0 is unlimited)",
                chunk,
                internalName,
                seen.retentionTime().map(Duration::toSeconds).orElse(0L),
                seen.retentionBytes().orElse(0));
          }
          return after;
        });
  }

  /** Merges the result of a function into a policy. The function runs in the replicator. */
  CompletionStage<Boolean> update(DomainName internalName, UnaryOperator<RetentionPolicy> change) {
    return update(internalName, new WriteMajority(DECISION_TIMEOUT), change);
  }

  CompletionStage<Boolean> update(
      DomainName internalName,
      WriteConsistency consistency,
      UnaryOperator<RetentionPolicy> change) {
    return shared.update(
        SharedKeys.POLICIES.of(internalName.baseName()),
        PolicySet.EMPTY,
        consistency,
        DECISION_TIMEOUT,
        policies -> {
          // Only the view has the rules of a creation that has not been completed.
          catalog.learn(internalName, policies.of(internalName));
          RetentionPolicy before = policies.of(internalName).merge(catalog.policy(internalName));
          PolicySet changed = policies.plus(internalName, change.apply(before));
          catalog.learn(internalName, changed.of(internalName));
          return changed;
        });
  }
}
