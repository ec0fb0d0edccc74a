package dev.ringo.entity;

import akka.actor.ActorRef;
import akka.actor.Address;
import akka.cluster.UniqueAddress;
import akka.cluster.sharding.ShardCoordinator.AbstractShardAllocationStrategy;
import dev.ringo.cluster.Membership;
import dev.ringo.metadata.view.Announcements;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.Connectivity;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import scala.collection.immutable.IndexedSeq;
import scala.concurrent.Future;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Allocates each shard to the node that owns it on the ring. When the ring changes, shards move, a
 * few at a time. Runs with the shard coordinator.
 */
final class RingAllocation extends AbstractShardAllocationStrategy {

  /**
   * The time in which all nodes must answer before a move that can wait: a slow node would delay
   * it.
   */
  static final Duration MAX_PING_AGE = Duration.ofMillis(500);

  /** The time after which a shard without a new region does not count as moving any more. */
  private static final Duration MOVE_TIMEOUT = Duration.ofSeconds(5);

  /**
   * Concurrent moves from leaving nodes. Moving hundreds of shards one by one would exceed {@code
   * ringo.leave.timeout}, although most of them have no running owner.
   */
  private static final int LEAVE_PARALLELISM = 8;

  /**
   * Few shards move one by one: the coordinator saves moves in turn, so concurrent ones delay each
   * other's requests.
   */
  private static final int DRAIN_ROUNDS = 4;

  private final ClusterView view;
  private final Connectivity connectivity;
  private final Address self;
  private final int maxConcurrentMoves;
  private final Consumer<Announcements.ShardMoved> onMoved;

  /** The last known region of each shard. */
  private final Map<String, ActorRef> homes = new HashMap<>();

  /** The shards that are between two regions, and the time when they left the old one. */
  private final Map<String, Long> moving = new HashMap<>();

  /** The inputs of a search for misplaced shards. */
  private record Layout(
      Map<ActorRef, IndexedSeq<String>> shards, Membership membership, boolean isSettled) {}

  /** The last layout that needed no move. The coordinator asks five times a second. */
  private Optional<Layout> balanced = Optional.empty();

  RingAllocation(
      ClusterView view,
      Connectivity connectivity,
      Address self,
      int maxConcurrentMoves,
      Consumer<Announcements.ShardMoved> onMoved) {
    this.onMoved = onMoved;
    this.view = view;
    this.connectivity = connectivity;
    this.self = self;
    this.maxConcurrentMoves = maxConcurrentMoves;
  }

  @Override
  public Future<ActorRef> allocateShard(
      ActorRef requester, String shardId, Map<ActorRef, IndexedSeq<String>> current) {
    Optional.ofNullable(homes.remove(shardId))
        .ifPresent(
            old ->
                onMoved.accept(
                    new Announcements.ShardMoved(Integer.parseInt(shardId), addressOf(old))));
    return Future.successful(
        targetRegion(shardId, view.membership(), byAddress(current.keySet()))
            .orElseGet(() -> leastLoaded(current)));
  }

  private static Optional<ActorRef> targetRegion(
      String shardId, Membership membership, Map<Address, ActorRef> regions) {
    if (membership.ring().isEmpty()) {
      return Optional.empty();
    }
    NodeId owner = membership.ring().ownerOf(Integer.parseInt(shardId));
    return Optional.ofNullable(regions.get(membership.addresses().get(owner).address()));
  }

  private Map<Address, ActorRef> byAddress(Set<ActorRef> regions) {
    return regions.stream()
        .collect(Collectors.toMap(this::addressOf, Function.identity(), (old, newer) -> newer));
  }

  private Address addressOf(ActorRef region) {
    Address address = region.path().address();
    return address.hasLocalScope() ? self : address;
  }

  private static ActorRef leastLoaded(Map<ActorRef, IndexedSeq<String>> regions) {
    return regions.entrySet().stream()
        .min(Comparator.comparingInt(entry -> entry.getValue().size()))
        .orElseThrow()
        .getKey();
  }

  @Override
  public Future<Set<String>> rebalance(
      Map<ActorRef, IndexedSeq<String>> current, Set<String> inProgress) {
    Membership membership = view.membership();
    Layout layout = new Layout(Map.copyOf(current), membership, view.isSettled());
    if (balanced.filter(layout::equals).isPresent()) {
      return Future.successful(Set.of());
    }
    current.forEach(
        (region, shards) ->
            CollectionConverters.asJava(shards).forEach(shard -> homes.put(shard, region)));
    forgetMoved(current);
    Set<String> inFlight = new HashSet<>(inProgress);
    inFlight.addAll(moving.keySet());
    Map<Address, ActorRef> regions = byAddress(current.keySet());
    if (!membership.isStable() || !allBelongToMembers(regions.keySet(), membership)) {
      return Future.successful(Set.of());
    }
    Set<ActorRef> staying = new HashSet<>();
    membership.ring().hosts().keySet().stream()
        .filter(membership::isResponsive)
        .map(node -> regions.get(membership.addresses().get(node).address()))
        .filter(Objects::nonNull)
        .forEach(staying::add);
    // Shards of leaving and demoted nodes move at once. Others wait for new nodes to settle.
    int toDrain =
        current.entrySet().stream()
            .filter(entry -> !staying.contains(entry.getKey()))
            .mapToInt(entry -> entry.getValue().size())
            .sum();
    boolean isDraining = toDrain > 0;
    int limit = Math.max(maxConcurrentMoves, Math.min(LEAVE_PARALLELISM, toDrain / DRAIN_ROUNDS));
    Set<String> moves =
        current.entrySet().stream()
            .filter(entry -> isDraining ? !staying.contains(entry.getKey()) : layout.isSettled())
            .flatMap(
                entry ->
                    CollectionConverters.asJava(entry.getValue()).stream()
                        .filter(shard -> !inFlight.contains(shard))
                        .filter(
                            shard ->
                                targetRegion(shard, membership, regions)
                                    .filter(region -> !region.equals(entry.getKey()))
                                    .isPresent()))
            .limit(Math.max(0, limit - inFlight.size()))
            .collect(Collectors.toSet());
    balanced = moves.isEmpty() && inFlight.isEmpty() ? Optional.of(layout) : Optional.empty();
    // A slow node can wait until it answers promptly, unlike one that is about to stop.
    boolean isUrgent =
        isDraining
            && (membership.isDraining()
                || membership.ring().nodes().stream().anyMatch(view.image()::isStopping));
    if (moves.isEmpty() || !connectivity.reachesAll(isUrgent ? MOVE_TIMEOUT : MAX_PING_AGE)) {
      return Future.successful(Set.of());
    }
    moves.forEach(shard -> moving.put(shard, System.nanoTime()));
    return Future.successful(moves);
  }

  /**
   * Forgets the shards that have arrived. The coordinator counts a shard as moved as soon as its
   * old region has handed it off, so by its count too many could be without a region at a time.
   */
  private void forgetMoved(Map<ActorRef, IndexedSeq<String>> current) {
    Map<Address, ActorRef> regions = byAddress(current.keySet());
    Membership membership = view.membership();
    long now = System.nanoTime();
    moving
        .entrySet()
        .removeIf(
            move ->
                now - move.getValue() > MOVE_TIMEOUT.toNanos()
                    || targetRegion(move.getKey(), membership, regions)
                        .filter(region -> current.get(region).contains(move.getKey()))
                        .isPresent());
  }

  /**
   * Whether all regions belong to members. A move would wait for the region of a node that is down
   * but not removed yet. Its shards are reallocated automatically.
   */
  private static boolean allBelongToMembers(Set<Address> regions, Membership membership) {
    return membership.addresses().values().stream()
        .map(UniqueAddress::address)
        .collect(Collectors.toSet())
        .containsAll(regions);
  }
}
