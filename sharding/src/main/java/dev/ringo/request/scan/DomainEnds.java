package dev.ringo.request.scan;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.CatalogEntry;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.model.DomainEnd;
import dev.ringo.model.PolicyResult;
import dev.ringo.model.ScanCursor;
import dev.ringo.replica.ReplicaBounds;
import dev.ringo.replica.ReplicaBounds.End;
import dev.ringo.replica.ReplicaBounds.Ends;
import dev.ringo.replica.ReplicaBounds.GetEnds;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.LogPosition;
import dev.ringo.request.RequestSender;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Finds the ends of many domains without their owners. If all in-sync replicas of a chunk have
 * identical open logs, nothing was acknowledged beyond them.
 */
public record DomainEnds(ClusterView view, NodeRpc rpc, Catalog catalog, Duration timeout) {
  public CompletionStage<Map<DomainName, DomainEnd>> of(List<CatalogEntry> listed) {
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

  private CompletionStage<Map<ChunkId, ScanCursor>> ask(List<ChunkInfo> chunks) {
    List<ChunkId> ids = chunks.stream().map(ChunkInfo::id).toList();
    List<ChunkState> states =
        ids.stream().flatMap(id -> catalog.states().find(id).stream()).toList();
    return RequestSender.all(
            view.membership().reachable().stream()
                .map(
                    node ->
                        rpc.<GetEnds, Ends>ask(
                            node, ReplicaBounds.NAME, to -> new GetEnds(ids, to), timeout))
                .toList())
        .thenApply(replies -> agreed(states, replies));
  }

  /** Returns a position from which a chunk has no user entries, if its in-sync replicas agree. */
  public static Map<ChunkId, ScanCursor> agreed(
      List<ChunkState> states, List<Optional<Ends>> replies) {
    Map<ChunkId, List<End>> usable =
        replies.stream()
            .flatMap(Optional::stream)
            .flatMap(reply -> reply.replicas().stream())
            .filter(End::isUsable)
            .collect(Collectors.groupingBy(End::chunk));
    Map<ChunkId, ScanCursor> ends = new HashMap<>();
    for (ChunkState state : states) {
      List<End> inSync =
          usable.getOrDefault(state.info().id(), List.of()).stream()
              .filter(end -> state.inSync().contains(end.replica()))
              .filter(end -> end.last().index() >= state.committed().index())
              .toList();
      if (inSync.size() == state.inSync().size()
          && inSync.stream().map(End::last).distinct().count() == 1) {
        End end = inSync.get(0);
        LogPosition last = end.hasEntries() ? end.last() : LogPosition.ORIGIN;
        ends.put(end.chunk(), ScanCursor.of(state.info().number(), last.index() + 1, last.epoch()));
      }
    }
    return ends;
  }

  private CompletionStage<Map<DomainName, DomainEnd>> withPolicies(
      List<ChunkInfo> newest, Map<ChunkId, ScanCursor> ends) {
    return RequestSender.all(
            newest.stream()
                .filter(chunk -> ends.containsKey(chunk.id()) && !catalog.isRemoved(chunk))
                .map(chunk -> withPolicy(chunk, ends.get(chunk.id())))
                .toList())
        .thenApply(
            all -> all.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
  }

  private CompletionStage<Map.Entry<DomainName, DomainEnd>> withPolicy(
      ChunkInfo chunk, ScanCursor next) {
    return catalog
        .timeFor(chunk.domain(), timeout)
        .thenApply(now -> new PolicyResult.Found(catalog.policy(chunk.domain()), now))
        .thenApply(policy -> Map.entry(chunk.domain(), new DomainEnd(next, policy)));
  }
}
