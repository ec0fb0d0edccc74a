package dev.ringo.monitoring;

import dev.ringo.catalog.CatalogEntry;
import dev.ringo.cluster.ClusterView;
import dev.ringo.metadata.image.ClusterImage;
import dev.ringo.metadata.image.StoreRegistration;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.StoreId;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What an operator needs to know to continue without lost nodes.
 *
 * @param tables tables with a partition that has no reachable majority; the first 100 by name
 * @param awaited stores that unavailable chunks wait for although their nodes are not missing, such
 *     as the old store of a node that has returned with an empty disk
 * @param forgotten the names of the forgotten nodes
 * @param forgetVersion changes whenever a node is forgotten; 0 before
 * @param ahead the names of absent nodes that alone may have the newest writes: they have been
 *     absent since another node was rolled back
 * @param rolledBack the names of the nodes that have started on a rolled-back directory
 * @param criticalZones the zones whose loss would leave no majority of the nodes, or of the
 *     replicas of a chunk
 */
public record Outage(
    List<DomainName> tables,
    List<AwaitedStore> awaited,
    List<String> forgotten,
    long forgetVersion,
    List<String> ahead,
    List<String> rolledBack,
    List<String> criticalZones) {

  public static final Outage NONE =
      new Outage(List.of(), List.of(), List.of(), 0, List.of(), List.of(), List.of());

  private static final int MAX_TABLES = 100;

  /** A store, and the name of its node. */
  public record AwaitedStore(StoreId store, String name) {}

  public Outage {
    tables =
        tables.stream()
            .distinct()
            .sorted(Comparator.comparing(DomainName::toString))
            .limit(MAX_TABLES)
            .toList();
    awaited = awaited.stream().distinct().toList();
    forgotten = sorted(forgotten);
    ahead = sorted(ahead);
    rolledBack = sorted(rolledBack);
    criticalZones = sorted(criticalZones);
  }

  private static List<String> sorted(List<String> names) {
    return names.stream().distinct().sorted().toList();
  }

  /** Describes the unavailable chunks that a node's replicas represent. */
  static Outage of(
      Collection<ReplicaHealth> unavailable,
      List<String> criticalZones,
      ClusterView view,
      Topology topology) {
    return new Outage(
        unavailable.stream()
            .map(ReplicaHealth::info)
            .filter(ChunkInfo::isTable)
            .map(info -> info.domain().baseName())
            .toList(),
        unavailable.stream()
            .flatMap(chunk -> chunk.replicas().members().stream())
            .filter(replica -> !topology.reaches(replica))
            .map(replica -> new StoreId(replica.node(), replica.store()))
            .distinct()
            .filter(store -> !view.membership().contains(store))
            .flatMap(store -> awaited(store, view).stream())
            .toList(),
        view.forgottenNodes(),
        view.image().forgottenStores().size(),
        names(view.image().awaitedAfterRollback(any -> true, view.membership()::contains).stream()),
        names(view.image().stores().stream().filter(StoreRegistration::isRolledBack)),
        concat(criticalZones, topology.ring().criticalZones(topology.ring().nodes())));
  }

  /** Omits forgotten stores, and those that are listed as missing for as long as they are down. */
  private static Optional<AwaitedStore> awaited(StoreId store, ClusterView view) {
    ClusterImage image = view.image();
    return image.find(store).isPresent() || image.isForgotten(store)
        ? Optional.empty()
        : Optional.of(new AwaitedStore(store, image.nameOf(store.node()).toString()));
  }

  private static List<String> names(Stream<StoreRegistration> stores) {
    return stores.map(it -> it.name().toString()).toList();
  }

  /** Returns the tables of which some partition certainly has no replica on any of the nodes. */
  static List<DomainName> tablesWithoutReplica(List<CatalogEntry> catalog, List<NodeHealth> nodes) {
    BitSet absent = AbsentChunks.hashesOnAll(nodes.stream().map(NodeHealth::absent).toList());
    return catalog.stream()
        .filter(CatalogEntry::table)
        .map(CatalogEntry::firstChunk)
        .filter(
            first ->
                IntStream.range(0, first.partitions())
                    .anyMatch(number -> absent.get(AbsentChunks.bitOf(first.at(number).id()))))
        .map(first -> first.domain().baseName())
        .toList();
  }

  Outage plus(Outage other) {
    return new Outage(
        concat(tables, other.tables),
        concat(awaited, other.awaited),
        concat(forgotten, other.forgotten),
        Math.max(forgetVersion, other.forgetVersion),
        concat(ahead, other.ahead),
        concat(rolledBack, other.rolledBack),
        concat(criticalZones, other.criticalZones));
  }

  private static <T> List<T> concat(List<T> first, List<T> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  /** Returns the awaited stores of the node with a name. */
  public List<StoreId> storesOf(String node) {
    return awaited.stream().filter(it -> it.name().equals(node)).map(AwaitedStore::store).toList();
  }
}
