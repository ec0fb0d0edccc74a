package dev.ringo.monitoring;

import dev.ringo.metadata.ChunkCounts;
import dev.ringo.metadata.ChunkCounts.Placement;
import dev.ringo.metadata.image.ChunkRecord;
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
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells from the metadata image which chunks are under-replicated or offline. Immutable.
 *
 * @param stores the reachable stores, each with its discrepancies
 * @param nodes the number of nodes on the ring
 * @param isSingleNode whether the cluster has one node, and has lost none. One replica is then
 *     enough
 */
public record ChunkAvailability(
    Map<StoreId, Map<ChunkId, Kind>> stores, int nodes, boolean isSingleNode) {

  /**
   * The totals over the chunks of all domains and tables. See {@link ClusterHealth} for the counts.
   *
   * @param offline the domains and tables with a missing or unavailable chunk
   * @param awaited the absent stores that those chunks wait for
   * @param weak the placements of the incomplete chunks
   */
  public record Totals(
      int targetReplicas,
      long chunks,
      long missing,
      long incomplete,
      long unavailable,
      long lone,
      List<Offline> offline,
      List<StoreId> awaited,
      Set<Placement> weak) {}

  /**
   * The offline chunks of the domain or table with a first chunk.
   *
   * @param missing those of them that have no readable replica
   * @param undecodable those of them that are coded and have a replica, but too few fragments
   */
  public record Offline(ChunkInfo first, long chunks, long missing, long undecodable) {}

  /**
   * The condition of a chunk.
   *
   * @param survivors the reachable stores whose listed replicas are readable
   * @param complete the number of copies in those that an owner could continue from
   */
  private record Condition(
      Placement placement,
      List<StoreId> survivors,
      int complete,
      List<StoreId> awaited,
      int target,
      boolean isOffline,
      boolean isUndecodable,
      boolean isIncomplete) {}

  /** Numbers of chunks. Adding a negative number takes chunks back. */
  private static final class Sums {
    final Map<Integer, Long> targets = new HashMap<>();
    final Map<DomainName, Long> offline = new HashMap<>();
    final Map<DomainName, Long> withoutReplica = new HashMap<>();
    final Map<DomainName, Long> undecodable = new HashMap<>();
    final Map<StoreId, Long> awaited = new HashMap<>();
    final Map<Placement, Long> weak = new HashMap<>();
    long present;
    long missing;
    long unavailable;
    long lone;

    void add(Condition condition, long chunks) {
      if (condition.isOffline) {
        condition.awaited.forEach(store -> awaited.merge(store, chunks, Long::sum));
      }
      if (condition.survivors.isEmpty()) {
        missing += chunks;
      } else {
        targets.merge(condition.target, chunks, Long::sum);
        present += chunks;
        if (condition.isIncomplete) {
          weak.merge(condition.placement, chunks, Long::sum);
        }
        unavailable += condition.isOffline ? chunks : 0;
        lone += (condition.complete == 1 && condition.target > 1) ? chunks : 0;
      }
    }

    void addOffline(DomainName domain, long chunks) {
      offline.merge(domain, chunks, Long::sum);
    }

    Totals toTotals(DomainsImage domains) {
      return new Totals(
          keysOf(targets).reduce(0, Math::max),
          present,
          missing,
          weak.values().stream().reduce(0L, Long::sum),
          unavailable,
          lone,
          keysOf(offline)
              .sorted(Comparator.comparing(name -> name.baseName().latin1()))
              .map(
                  name ->
                      new Offline(
                          domains.find(name).orElseThrow().first(),
                          offline.get(name),
                          withoutReplica.getOrDefault(name, 0L),
                          undecodable.getOrDefault(name, 0L)))
              .toList(),
          keysOf(awaited).sorted().toList(),
          keysOf(weak).collect(Collectors.toSet()));
    }

    private static <K> Stream<K> keysOf(Map<K, Long> counts) {
      return counts.keySet().stream().filter(key -> counts.get(key) > 0);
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
            member.health().map(NodeHealth::discrepancies).orElse(List.of()).stream()
                .collect(Collectors.toMap(Discrepancy::chunk, Discrepancy::kind)));
      }
    }
    return new ChunkAvailability(
        reachable,
        (int) members.stream().filter(ClusterHealth.MemberReport::onRing).count(),
        image.cluster().stores().size() == 1 && image.cluster().forgottenStores().isEmpty());
  }

  /**
   * Updates the counts, and judges each placement once, and each chunk with a discrepancy. Blocks
   * while they are updated.
   */
  public Totals totals(ChunkCounts counts) {
    Sums sums = new Sums();
    MetadataImage image;
    synchronized (counts) {
      image = counts.update();
      sums.offline.putAll(counts.stateless());
      sums.missing = sums.offline.values().stream().reduce(0L, Long::sum);
      counts
          .select(
              (placement, chunks) -> {
                Condition condition = judge(placement, Optional.empty());
                sums.add(condition, chunks);
                return condition.isOffline;
              })
          .forEach(sums::addOffline);
      if (sums.missing > 0) {
        sums.withoutReplica.putAll(counts.stateless());
        counts
            .count(it -> judge(it, Optional.empty()).survivors.isEmpty())
            .forEach((name, chunks) -> sums.withoutReplica.merge(name, chunks, Long::sum));
      }
      if (sums.unavailable > 0) {
        sums.undecodable.putAll(counts.count(it -> judge(it, Optional.empty()).isUndecodable));
      }
    }
    stores.values().stream()
        .flatMap(report -> report.keySet().stream())
        .distinct()
        .forEach(chunk -> listed(image, chunk).ifPresent(it -> correct(sums, chunk, it, image)));
    return sums.toTotals(image.domains());
  }

  /** Replaces what a chunk has contributed as part of its group. */
  private void correct(Sums sums, ChunkId chunk, ChunkState state, MetadataImage image) {
    DomainImage domain = image.domains().find(state.info().domain()).orElseThrow();
    Placement placement = Placement.of(state, domain.replicaCount());
    Condition assumed = judge(placement, Optional.empty());
    Condition actual = judge(placement, Optional.of(chunk));
    sums.add(assumed, -1);
    sums.add(actual, 1);
    if (actual.isOffline != assumed.isOffline) {
      sums.addOffline(domain.name(), actual.isOffline ? 1 : -1);
    }
    if (actual.survivors.isEmpty() && !assumed.survivors.isEmpty()) {
      sums.withoutReplica.merge(domain.name(), 1L, Long::sum);
    }
    if (actual.isUndecodable != assumed.isUndecodable) {
      sums.undecodable.merge(domain.name(), actual.isUndecodable ? 1L : -1L, Long::sum);
    }
  }

  /**
   * Returns a record for each offline chunk of a domain or table that has a replica to continue
   * from. Visits all its chunks.
   */
  public List<ChunkRecord.AcceptLoss> acceptLoss(MetadataImage image, DomainName internalName) {
    return image.domains().find(internalName).stream()
        .flatMap(
            domain ->
                domain
                    .policy()
                    .live(0, domain.chunks())
                    .mapToObj(number -> listed(image, domain.first().at(number).id()))
                    .flatMap(Optional::stream)
                    .filter(this::isFullyReported)
                    .flatMap(state -> lossOf(state, domain.replicaCount())))
        .toList();
  }

  private Stream<ChunkRecord.AcceptLoss> lossOf(ChunkState state, int replicaCount) {
    ChunkId chunk = state.info().id();
    Condition condition = judge(Placement.of(state, replicaCount), Optional.of(chunk));
    List<ReplicaId> survivors =
        state.replicas().stream().filter(it -> condition.survivors.contains(it.storeId())).toList();
    if (state.coding().isEmpty()
        && state.replicas().size() == 1
        && isMissing(state.replicas().get(0), chunk)) {
      // Its node continues from an empty file. Of several, nothing tells which has the most left.
      survivors = state.replicas();
    }
    // Absent fragments are given up only by forgetting their nodes: unlisted ones cannot return.
    boolean awaitsFragments = state.coding().isPresent() && !condition.awaited.isEmpty();
    return condition.isOffline && !survivors.isEmpty() && !awaitsFragments
        ? Stream.of(new ChunkRecord.AcceptLoss(chunk, state.inSync(), survivors))
        : Stream.empty();
  }

  /** A replica that a truncated report omits may be closed, or be no survivor. */
  private boolean isFullyReported(ChunkState state) {
    return state.replicas().stream()
        .map(it -> stores.getOrDefault(it.storeId(), Map.of()))
        .allMatch(report -> !isTruncated(report) || report.containsKey(state.info().id()));
  }

  /** Whether a store may have more discrepancies than it has reported. */
  public boolean hasTruncatedReport() {
    return stores.values().stream().anyMatch(ChunkAvailability::isTruncated);
  }

  private static boolean isTruncated(Map<ChunkId, Kind> report) {
    return report.size() >= NodeHealth.MAX_DISCREPANCIES;
  }

  private boolean isMissing(ReplicaId replica, ChunkId chunk) {
    return stores.getOrDefault(replica.storeId(), Map.of()).get(chunk) == Kind.MISSING;
  }

  private static Optional<ChunkState> listed(MetadataImage image, ChunkId chunk) {
    return image.chunks().find(chunk).filter(it -> image.domains().lists(it.info()));
  }

  /** Judges a chunk, or if that is empty, any for which no store has reported a discrepancy. */
  private Condition judge(Placement placement, Optional<ChunkId> chunk) {
    List<StoreId> listed = placement.stores();
    List<StoreId> survivors = new ArrayList<>();
    List<StoreId> awaited = new ArrayList<>();
    List<StoreId> complete = new ArrayList<>();
    List<StoreId> verified = new ArrayList<>();
    // An unclean election would wait for such a replica, which never answers.
    boolean hasUnreadable = false;
    for (int i = 0; i < listed.size(); i++) {
      StoreId store = listed.get(i);
      boolean isInSync = i < placement.inSync().size();
      Map<ChunkId, Kind> report = stores.get(store);
      Kind kind = report == null ? Kind.MISSING : chunk.map(report::get).orElse(null);
      if (kind == Kind.UNREADABLE) {
        hasUnreadable = true;
      } else if (kind != Kind.MISSING) {
        survivors.add(store);
        if (kind == Kind.CLOSED || (isInSync && kind != Kind.TRUNCATED)) {
          complete.add(store);
        }
        // A report that may be truncated vouches for no replica.
        if (isInSync && kind == null && !isTruncated(report)) {
          verified.add(store);
        }
      } else if (report == null && (isInSync || placement.status() == ChunkState.Status.UNCLEAN)) {
        awaited.add(store);
      }
    }
    int target =
        placement.replicaCount() == ChunkInfo.ALL || isSingleNode
            ? nodes
            : placement.replicaCount();
    int copies = placement.copies(complete);
    boolean isOffline =
        copies == 0
            && (placement.status() == ChunkState.Status.ACTIVE
                || survivors.isEmpty()
                || !awaited.isEmpty()
                || hasUnreadable);
    return new Condition(
        placement,
        survivors,
        copies,
        awaited,
        target,
        isOffline,
        isOffline && placement.k() > 1 && !survivors.isEmpty(),
        placement.copies(verified) < target || verified.size() < listed.size());
  }
}
