package dev.ringo.cluster;

import akka.cluster.ClusterEvent.CurrentClusterState;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import dev.ringo.metadata.image.ClusterImage;
import dev.ringo.metadata.image.DiskFailure;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import dev.ringo.ring.StoreId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The storage nodes, known from the roles of the cluster's members, and their ring. Immutable.
 *
 * @param ring of members that are up and not leaving
 * @param addresses of all members that are not downed. A process counts once it has registered in
 *     the metadata log
 * @param hosts host names of the nodes; empty if a node has none
 * @param stores store ids of the nodes; a store in memory gets a new id at each start
 * @param joining members that are not on the ring yet
 * @param reachable members that the failure detector reaches
 * @param isStable whether no member is joining or unreachable, including client members, which
 *     matter when shards move
 */
public record Membership(
    Ring ring,
    Map<NodeId, UniqueAddress> addresses,
    Map<NodeId, String> hosts,
    Map<NodeId, Long> stores,
    Set<NodeId> joining,
    Set<NodeId> reachable,
    boolean isStable) {

  public static final String STORE_ROLE = "ringo-store";

  private static final String RETIRED_ROLE = "retired-";
  private static final String ID_ROLE = "id-";
  private static final String HOST_ROLE = "host-";
  private static final String STORE_ID_ROLE = "store-";

  public Membership {
    addresses = Map.copyOf(addresses);
    hosts = Map.copyOf(hosts);
    stores = Map.copyOf(stores);
    joining = Set.copyOf(joining);
    reachable = Set.copyOf(reachable);
  }

  /** Returns the reachable nodes, first those that the ring assigns to a chunk's replicas. */
  public List<NodeId> nearest(ChunkId chunk) {
    return ring.placement(chunk, ring.nodes().size()).stream().filter(reachable::contains).toList();
  }

  /** Whether a node is waiting for replicas to move away, because it is leaving or full. */
  public boolean isDraining() {
    return ring.hasFullNodes()
        || addresses.keySet().stream()
            .anyMatch(node -> !joining.contains(node) && !ring.hosts().containsKey(node));
  }

  /**
   * Whether a node is reachable, and neither joining, slow nor stopping. Requests use other nodes
   * only as a last resort.
   */
  public boolean isResponsive(NodeId node) {
    return reachable.contains(node) && !joining.contains(node) && !ring.demoted().contains(node);
  }

  /** Returns the replicas on responsive nodes and then the others, each in the given order. */
  public List<ReplicaId> responsiveFirst(List<ReplicaId> replicas) {
    return replicas.stream().sorted(Comparator.comparing(it -> !isResponsive(it.node()))).toList();
  }

  /** Returns a random replica, if possible on a responsive node; empty if there are none. */
  public Optional<ReplicaId> anyOf(List<ReplicaId> replicas) {
    List<ReplicaId> shuffled = new ArrayList<>(replicas);
    Collections.shuffle(shuffled, ThreadLocalRandom.current());
    return responsiveFirst(shuffled).stream().findFirst();
  }

  /** Whether a store is a member. */
  public boolean contains(StoreId store) {
    return Long.valueOf(store.store()).equals(stores.get(store.node()));
  }

  /** Whether a store is a member that the failure detector reaches. */
  public boolean reaches(StoreId store) {
    return contains(store) && reachable.contains(store.node());
  }

  /** Returns the roles of a node without a disk, which has a new store at each start. */
  public static Set<String> roles(NodeId id, String host) {
    return roles(id, ThreadLocalRandom.current().nextLong(), host);
  }

  public static Set<String> roles(NodeId id, long store, String host) {
    return Set.of(
        STORE_ROLE, ID_ROLE + id, HOST_ROLE + host, STORE_ID_ROLE + Long.toHexString(store));
  }

  /**
   * Returns the roles of a node whose store is retired. It keeps its vote, and is otherwise a
   * client member.
   */
  public static Set<String> roles(NodeId id, long store, String host, DiskFailure failure) {
    Set<String> roles = new HashSet<>(roles(id, store, host));
    roles.remove(STORE_ROLE);
    roles.add(RETIRED_ROLE + failure);
    return roles;
  }

  /** Returns why a node runs without its store. */
  public static Optional<DiskFailure> failureOf(Collection<String> roles) {
    return Stream.of(DiskFailure.values())
        .filter(it -> roles.contains(RETIRED_ROLE + it))
        .findAny();
  }

  /** Like {@link #nodeOf}, also for a node whose store is retired. */
  public static Optional<NodeId> anyNodeOf(Set<String> roles) {
    return nodeOf(roles)
        .or(() -> failureOf(roles).flatMap(any -> valueOf(roles, ID_ROLE)).map(NodeId::parse));
  }

  public static Optional<NodeId> nodeOf(Set<String> roles) {
    return roles.contains(STORE_ROLE)
        ? valueOf(roles, ID_ROLE).map(NodeId::parse)
        : Optional.empty();
  }

  public static Optional<String> hostOf(Set<String> roles) {
    return valueOf(roles, HOST_ROLE);
  }

  public static Optional<Long> storeOf(Set<String> roles) {
    return valueOf(roles, STORE_ID_ROLE).map(store -> Long.parseUnsignedLong(store, 16));
  }

  public static Optional<String> valueOf(Set<String> roles, String prefix) {
    return roles.stream()
        .filter(role -> role.startsWith(prefix))
        .map(role -> role.substring(prefix.length()))
        .findFirst();
  }

  /**
   * Returns the membership for a state of the cluster.
   *
   * @param image the registered stores
   * @param leaving the uids of the processes that are about to leave
   * @param ring computes the ring from its members
   */
  public static Membership of(
      CurrentClusterState state,
      ClusterImage image,
      Set<Long> leaving,
      Function<Map<NodeId, Member>, Ring> ring) {
    Map<NodeId, Member> onRing = new HashMap<>();
    Map<NodeId, UniqueAddress> addresses = new HashMap<>();
    Map<NodeId, String> hosts = new HashMap<>();
    Map<NodeId, Long> stores = new HashMap<>();
    Set<NodeId> joining = new HashSet<>();
    Set<NodeId> reachable = new HashSet<>();
    boolean isStable = true;
    Set<Member> unreachable = Set.copyOf(state.getUnreachable());
    for (Member member : byAge(state)) {
      Optional<NodeId> node = nodeOf(member.getRoles());
      if (isOut(member) || image.downed().contains(Members.uidOf(member))) {
        continue;
      }
      isStable &= !isJoining(member) && !unreachable.contains(member);
      if (node.isEmpty() || addresses.containsKey(node.get())) {
        continue;
      }
      long store = storeOf(member.getRoles()).orElse(0L);
      boolean isLeaving = leaving.contains(Members.uidOf(member));
      boolean hasUnregistered = isLeaving && image.find(node.get()).isEmpty();
      if (image.findProcess(Members.uidOf(member)).filter(it -> !it.isRetired()).isEmpty()
          && !hasUnregistered) {
        continue;
      }
      addresses.put(node.get(), member.uniqueAddress());
      stores.put(node.get(), store);
      String host = hostOf(member.getRoles()).orElse("");
      hosts.put(node.get(), host);
      // A node that stops in order to return keeps its replicas while it leaves the Akka cluster.
      boolean willReturn = image.isStopping(node.get());
      if ((member.status().equals(MemberStatus.up()) || willReturn) && !isLeaving) {
        onRing.put(node.get(), member);
      }
      if (isJoining(member)) {
        joining.add(node.get());
      }
      if (!unreachable.contains(member)) {
        reachable.add(node.get());
      }
    }
    return new Membership(
        ring.apply(onRing), addresses, hosts, stores, joining, reachable, isStable);
  }

  private static List<Member> byAge(CurrentClusterState state) {
    List<Member> members = new ArrayList<>();
    state.getMembers().forEach(members::add);
    members.sort(Member.ageOrdering());
    return members;
  }

  private static boolean isOut(Member member) {
    return member.status().equals(MemberStatus.down())
        || member.status().equals(MemberStatus.removed());
  }

  public static boolean isJoining(Member member) {
    return member.status().equals(MemberStatus.joining())
        || member.status().equals(MemberStatus.weaklyUp());
  }
}
