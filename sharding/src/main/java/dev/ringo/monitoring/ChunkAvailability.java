package dev.ringo.monitoring;

import dev.ringo.metadata.image.ChunkRecord;
import dev.ringo.metadata.image.ChunksImage;
import dev.ringo.metadata.image.DomainImage;
import dev.ringo.metadata.image.DomainsImage;
import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.monitoring.Discrepancy.Kind;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.ChunkState;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.StoreId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells from the metadata image which chunks are under-replicated or offline. Pure and immutable.
 *
 * @param stores the reachable stores, each with its discrepancies
 * @param nodes the number of nodes on the ring
 * @param isSingleNode whether the cluster has one node, and has lost none. One replica is then
 *     enough
 */
public record ChunkAvailability(
    DomainsImage domains,
    ChunksImage states,
    Map<StoreId, Map<ChunkId, Kind>> stores,
    int nodes,
    boolean isSingleNode) {

  /**
   * The totals over the chunks of all domains and tables. See {@link ClusterHealth} for the counts.
   *
   * @param offline the first chunk of each domain or table with a missing or unavailable one
   * @param awaited the absent stores that those chunks wait for
   */
  public record Totals(
      int targetReplicas,
      long chunks,
      long missing,
      long incomplete,
      long unavailable,
      long lone,
      List<ChunkInfo> offline,
      List<StoreId> awaited) {}

  /**
   * One chunk.
   *
   * @param survivors the listed replicas that are readable on reachable stores
   * @param complete the number of those that an owner could continue from
   * @param verified the number of those that are in sync, and have no discrepancy
   * @param hasUnreadable whether an unclean election would wait for a replica that never answers
   */
  private record Chunk(
      ChunkId id,
      ChunkState state,
      List<ReplicaId> survivors,
      long complete,
      long verified,
      List<StoreId> awaited,
      boolean hasUnreadable,
      int target) {
    boolean isOffline() {
      return complete == 0
          && (state.status() == ChunkState.Status.ACTIVE
              || survivors.isEmpty()
              || !awaited.isEmpty()
              || hasUnreadable);
    }

    boolean isIncomplete() {
      return verified < Math.max(target, state.replicas().size());
    }
  }

  /**
   * Takes a slow node on the ring to have its replicas.
   *
   * @param stores the store ids of the members, except retired ones
   */
  public static ChunkAvailability of(
      MetadataImage image, Map<NodeId, Long> stores, List<ClusterHealth.MemberReport> members) {
    Map<StoreId, Map<ChunkId, Kind>> reachable = new HashMap<>();
    for (ClusterHealth.MemberReport member : members) {
      NodeId node = member.node().id();
      if (stores.containsKey(node)
          && member.reachable()
          && (member.onRing() || member.health().isPresent())) {
        reachable.put(
            new StoreId(node, stores.get(node)),
            byChunk(
                member.health().map(NodeHealth::discrepancies).orElse(List.of()), image.chunks()));
      }
    }
    return new ChunkAvailability(
        image.domains(),
        image.chunks(),
        reachable,
        (int) members.stream().filter(ClusterHealth.MemberReport::onRing).count(),
        image.cluster().stores().size() == 1 && image.cluster().forgottenStores().isEmpty());
  }

  /** A report that may be truncated vouches for no replica. */
  static Map<ChunkId, Kind> byChunk(List<Discrepancy> reported, ChunksImage chunks) {
    Map<ChunkId, Kind> kinds = new HashMap<>();
    if (reported.size() >= NodeHealth.MAX_DISCREPANCIES) {
      chunks.byId().keySet().forEach(chunk -> kinds.put(chunk, Kind.UNVERIFIED));
    }
    reported.forEach(it -> kinds.put(it.chunk(), it.kind()));
    return kinds;
  }

  /** Visits every chunk. */
  public Totals totals() {
    List<Chunk> all = chunks().toList();
    List<Chunk> present = all.stream().filter(it -> !it.survivors().isEmpty()).toList();
    Map<DomainName, Long> online =
        all.stream()
            .filter(it -> !it.isOffline())
            .collect(
                Collectors.groupingBy(it -> it.state().info().domain(), Collectors.counting()));
    // After a recovery, a domain may have chunks without a state.
    List<DomainImage> created =
        domains.byName().values().stream().filter(DomainImage::isCreated).toList();
    return new Totals(
        present.stream().mapToInt(Chunk::target).max().orElse(0),
        present.size(),
        created.stream().mapToLong(ChunkAvailability::liveChunks).sum() - present.size(),
        present.stream().filter(Chunk::isIncomplete).count(),
        present.stream().filter(Chunk::isOffline).count(),
        present.stream().filter(it -> it.complete() == 1 && it.target() > 1).count(),
        created.stream()
            .filter(it -> online.getOrDefault(it.name(), 0L) < liveChunks(it))
            .map(DomainImage::first)
            .toList(),
        all.stream()
            .filter(Chunk::isOffline)
            .flatMap(it -> it.awaited().stream())
            .distinct()
            .toList());
  }

  /**
   * Returns a record for each offline chunk of a domain or table that has a replica to continue
   * from.
   */
  public List<ChunkRecord.AcceptLoss> acceptLoss(DomainName internalName) {
    return chunks()
        .filter(it -> it.state().info().domain().equals(internalName))
        .filter(it -> it.isOffline() && !it.survivors().isEmpty())
        .map(it -> new ChunkRecord.AcceptLoss(it.id(), it.state().inSync(), it.survivors()))
        .toList();
  }

  private static long liveChunks(DomainImage domain) {
    return domain.policy().live(0, domain.chunks()).count();
  }

  private Stream<Chunk> chunks() {
    return states.byId().entrySet().stream()
        .flatMap(
            it -> {
              ChunkInfo info = it.getValue().info();
              return domains
                  .find(info.domain())
                  .filter(domain -> lists(domain, info))
                  .map(
                      domain ->
                          chunk(it.getKey(), it.getValue(), domain.policy().replicas().of(info)))
                  .stream();
            });
  }

  private static boolean lists(DomainImage domain, ChunkInfo chunk) {
    return domain.first().creation() == chunk.creation()
        && chunk.number() < domain.chunks()
        && !domain.policy().isExpired(chunk.number());
  }

  private Chunk chunk(ChunkId id, ChunkState state, int replicaCount) {
    List<ReplicaId> survivors = new ArrayList<>();
    List<StoreId> awaited = new ArrayList<>();
    int complete = 0;
    int verified = 0;
    boolean hasUnreadable = false;
    for (ReplicaId replica : state.replicas()) {
      boolean isInSync = state.inSync().contains(replica);
      Map<ChunkId, Kind> store = stores.get(replica.storeId());
      Kind kind = store == null ? Kind.MISSING : store.get(id);
      if (kind == Kind.UNREADABLE) {
        hasUnreadable = true;
      } else if (kind != Kind.MISSING) {
        survivors.add(replica);
        complete += (kind == Kind.CLOSED || (isInSync && kind != Kind.TRUNCATED)) ? 1 : 0;
        verified += (isInSync && kind == null) ? 1 : 0;
      } else if (store == null && (isInSync || state.status() == ChunkState.Status.UNCLEAN)) {
        awaited.add(replica.storeId());
      }
    }
    return new Chunk(
        id,
        state,
        survivors,
        complete,
        verified,
        awaited,
        hasUnreadable,
        replicaCount == ChunkInfo.ALL || isSingleNode ? nodes : replicaCount);
  }
}
