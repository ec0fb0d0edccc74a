package dev.ringo.client.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.catalog.Catalog;
import dev.ringo.catalog.CatalogEntry;
import dev.ringo.client.DomainEnd;
import dev.ringo.client.PolicyResult;
import dev.ringo.client.ScanCursor;
import dev.ringo.cluster.ClusterView;
import dev.ringo.replica.ReplicaBounds;
import dev.ringo.replica.ReplicaBounds.End;
import dev.ringo.replica.ReplicaBounds.Ends;
import dev.ringo.replica.ReplicaBounds.GetEnds;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Finds the ends of many domains without their owners. If all nodes reply, and a chunk's only
 * replicas are a complete replica set with identical open logs, nothing was acknowledged beyond
 * them: any later entry, replica set or seal would be in one of these logs.
 */
record DomainEnds(ClusterView view, Catalog catalog, Duration timeout) {
  CompletionStage<Map<DomainName, DomainEnd>> of(List<CatalogEntry> listed) {
    List<ChunkInfo> newest =
        listed.stream()
            .filter(entry -> !entry.table())
            .map(entry -> entry.firstChunk().at(entry.chunks() - 1))
            .toList();
    if (newest.isEmpty()) {
      return completedFuture(Map.of());
    }
    return catalog
        .sync(timeout)
        .thenCompose(
            hasQuorum ->
                hasQuorum
                    ? ask(newest).thenCompose(ends -> withPolicies(newest, ends))
                    : completedFuture(Map.of()));
  }

  private CompletionStage<Map<ChunkId, Long>> ask(List<ChunkInfo> chunks) {
    List<ChunkId> ids = chunks.stream().map(ChunkInfo::id).toList();
    return RequestSender.all(
            view.membership().addresses().keySet().stream()
                .map(
                    node ->
                        view.<GetEnds, Ends>ask(
                            node, ReplicaBounds.NAME, to -> new GetEnds(ids, to), timeout))
                .toList())
        .thenApply(DomainEnds::agreed);
  }

  /** Returns an index from which a chunk has no user entries, if its replicas agree. */
  static Map<ChunkId, Long> agreed(List<Optional<Ends>> replies) {
    if (replies.stream().anyMatch(Optional::isEmpty)) {
      return Map.of();
    }
    Map<ChunkId, Long> ends = new HashMap<>();
    replies.stream()
        .flatMap(reply -> reply.orElseThrow().replicas().stream())
        .collect(Collectors.groupingBy(End::chunk))
        .forEach(
            (chunk, replicas) -> {
              End end = replicas.get(0);
              if (end.isUsable() && replicas.equals(Collections.nCopies(end.setSize(), end))) {
                ends.put(chunk, end.hasEntries() ? end.last().index() + 1 : 1);
              }
            });
    return ends;
  }

  private CompletionStage<Map<DomainName, DomainEnd>> withPolicies(
      List<ChunkInfo> newest, Map<ChunkId, Long> ends) {
    return RequestSender.all(
            newest.stream()
                .filter(chunk -> ends.containsKey(chunk.id()) && !catalog.isRemoved(chunk))
                .map(chunk -> withPolicy(chunk, ends.get(chunk.id())))
                .toList())
        .thenApply(
            all -> all.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
  }

  private CompletionStage<Map.Entry<DomainName, DomainEnd>> withPolicy(ChunkInfo chunk, long end) {
    ScanCursor next = new ScanCursor(chunk.number(), end);
    return catalog
        .timeFor(chunk.domain(), timeout)
        .thenApply(now -> new PolicyResult.Found(catalog.policy(chunk.domain()), now))
        .thenApply(policy -> Map.entry(chunk.domain(), new DomainEnd(next, policy)));
  }
}
