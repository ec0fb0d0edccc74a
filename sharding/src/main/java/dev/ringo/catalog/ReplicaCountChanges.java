package dev.ringo.catalog;

import static dev.ringo.catalog.Catalog.DECISION_TIMEOUT;
import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.cluster.ddata.typed.javadsl.Replicator;
import dev.ringo.cluster.ClusterView;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.retention.Decision;
import dev.ringo.retention.ReplicaCount;
import dev.ringo.ring.DomainName;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Reads and writes {@link ReplicaCount replica counts} on a storage node. Its quorums are
 * majorities of the known nodes, because two majorities of the members need not overlap if nodes
 * come and go.
 */
record ReplicaCountChanges(Catalog catalog, SharedData shared, ClusterView nodes) {

  private int majority() {
    return nodes.knownNodes().size() / 2 + 1;
  }

  /** Brings the local policy up to date; returns false without a majority. */
  CompletionStage<Boolean> readMajority(DomainName internalName) {
    if (!nodes.reachesMajorityOfKnownNodes()) {
      return completedFuture(false);
    }
    int majority = majority();
    return shared.read(
        SharedKeys.POLICIES.of(internalName.baseName()),
        majority > 1 ? new Replicator.ReadFrom(majority, DECISION_TIMEOUT) : Replicator.readLocal(),
        DECISION_TIMEOUT,
        catalog::learn);
  }

  private CompletionStage<Boolean> refresh(DomainName name) {
    return catalog
        .localChanges()
        .lookUp(name, false)
        .thenApply(found -> found != Decision.UNAVAILABLE);
  }

  CompletionStage<Catalog.Count> read(DomainName visibleName) {
    return refresh(visibleName)
        .thenApply(
            isRead ->
                catalog
                    .find(catalog.current(visibleName))
                    .filter(entry -> isRead)
                    .map(
                        entry ->
                            new Catalog.Count(
                                Decision.DONE, catalog.replicaCount(entry.firstChunk())))
                    .orElse(
                        new Catalog.Count(
                            isRead ? Decision.NO_SUCH_DOMAIN : Decision.UNAVAILABLE, 0)));
  }

  /**
   * Changes a count, unless a lock forbids it.
   *
   * @param basedOn for a request that may arrive late or twice, the {@link ReplicaCount#version}
   *     that its sender has read. The name is then an internal one
   */
  CompletionStage<Decision> set(DomainName name, int count, Optional<Long> basedOn) {
    return refresh(name)
        .thenCompose(
            isRead -> isRead ? readMajority(catalog.current(name)) : completedFuture(false))
        .thenCompose(
            isRead -> {
              DomainName internalName = catalog.current(name);
              Optional<CatalogEntry> entry = catalog.find(internalName);
              if (!isRead) {
                return completedFuture(Decision.UNAVAILABLE);
              } else if (basedOn.isPresent() && !internalName.equals(name)) {
                return completedFuture(Decision.UNKNOWN);
              } else if (entry.isEmpty()) {
                return completedFuture(Decision.NO_SUCH_DOMAIN);
              }
              ChunkInfo newest = entry.get().firstChunk().at(entry.get().chunks() - 1);
              return exceedsNodes(newest, count)
                  ? completedFuture(Decision.TOO_MANY_REPLICAS)
                  : catalog
                      .timeFor(internalName, DECISION_TIMEOUT)
                      .thenCompose(now -> write(newest, count, basedOn, now));
            });
  }

  /** Under a compliance lock, a mistyped increase could not be undone. */
  private boolean exceedsNodes(ChunkInfo chunk, int count) {
    return count > Math.max(nodes.knownNodes().size(), catalog.replicaCount(chunk))
        && !(chunk.isTable() && count == ChunkInfo.ALL);
  }

  private CompletionStage<Decision> write(
      ChunkInfo newest, int count, Optional<Long> basedOn, Optional<Instant> now) {
    AtomicReference<Decision> allowed = new AtomicReference<>(Decision.UNKNOWN);
    int majority = majority();
    return catalog
        .localChanges()
        .update(
            newest.domain(),
            majority > 1
                ? new Replicator.WriteTo(majority, DECISION_TIMEOUT)
                : Replicator.writeLocal(),
            before -> {
              ReplicaCount counts = new ReplicaCount(before);
              boolean isOutdated =
                  catalog.isDeleted(newest.domain())
                      || basedOn.filter(version -> version < counts.version()).isPresent();
              allowed.set(isOutdated ? Decision.UNAVAILABLE : counts.check(newest, count, now));
              return allowed.get() == Decision.DONE
                  ? counts.set(newest, count, nodes.self().orElseThrow().id())
                  : before;
            })
        .thenCompose(
            isWritten -> {
              if (allowed.get() != Decision.DONE) {
                return completedFuture(allowed.get());
              }
              return isWritten ? announce(newest, count) : completedFuture(Decision.UNKNOWN);
            });
  }

  /** Reads the policy once more, because a concurrent lock overrides a decrease. */
  private CompletionStage<Decision> announce(ChunkInfo chunk, int count) {
    DomainName name = chunk.domain();
    return catalog
        .announcePolicy(name)
        .thenCompose(any -> readMajority(name))
        .thenCompose(
            isRead ->
                isRead
                    ? catalog
                        .timeFor(name, DECISION_TIMEOUT)
                        .thenApply(now -> catalog.counts(name).check(chunk, count, now))
                    : completedFuture(Decision.UNKNOWN));
  }
}
