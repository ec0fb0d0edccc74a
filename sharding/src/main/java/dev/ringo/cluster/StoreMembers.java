package dev.ringo.cluster;

import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.UniqueAddress;
import dev.ringo.membership.Change;
import dev.ringo.membership.MembershipView;
import dev.ringo.membership.MembershipView.Participant;
import dev.ringo.membership.MembershipView.Stage;
import dev.ringo.membership.Roster;
import dev.ringo.membership.StoreId;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The members of this cluster and its voting stores. Not thread-safe. */
final class StoreMembers {

  /** Time after which an absent voter counts as lost. */
  static final Duration LOST_AFTER = Duration.ofMinutes(1);

  /** Time for which an absent voter keeps its vote, as its node may be restarting. */
  private static final Duration RESTART_GRACE = Duration.ofSeconds(10);

  private static final int MAX_SEEN = 1_000;

  private final Cluster cluster;
  private final ProcessExits exits;

  /** The last process of each present or former store, unless it left gracefully. */
  private final Map<StoreId, Member> lastSeen =
      new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<StoreId, Member> eldest) {
          return size() > MAX_SEEN;
        }
      };

  private final Map<StoreId, Long> absentSince = new HashMap<>();

  /** The processes that left gracefully, until their stores have new ones. */
  private final Map<StoreId, UniqueAddress> left = new HashMap<>();

  /**
   * Processes that an operator has declared lost. They count as dead until they are reached again.
   */
  private final Set<UniqueAddress> declaredLost = new HashSet<>();

  StoreMembers(Cluster cluster, ProcessExits exits) {
    this.cluster = cluster;
    this.exits = exits;
  }

  /** Returns the store of a member, if it has one. */
  static Optional<StoreId> voterOf(Member member) {
    Set<String> roles = member.getRoles();
    return Membership.nodeOf(roles)
        .flatMap(node -> Membership.storeOf(roles).map(store -> new StoreId(node, store)));
  }

  Stream<Member> all() {
    return StreamSupport.stream(cluster.state().getMembers().spliterator(), false);
  }

  /** Returns the members. The process that votes for a store comes after its other processes. */
  List<Member> byPrecedence() {
    Set<Member> unreachable = Set.copyOf(cluster.state().getUnreachable());
    return all()
        .sorted(
            Comparator.comparing((Member member) -> !unreachable.contains(member))
                .thenComparing(Member.ageOrdering()))
        .toList();
  }

  boolean contains(UniqueAddress process) {
    return all().anyMatch(member -> member.uniqueAddress().equals(process));
  }

  boolean isUnreachable(Member member) {
    return cluster.state().getUnreachable().contains(member);
  }

  Set<StoreId> stores() {
    return all().flatMap(member -> voterOf(member).stream()).collect(Collectors.toSet());
  }

  void observe(StoreId voter, Member member) {
    lastSeen.put(voter, member);
    if (!member.uniqueAddress().equals(left.get(voter))) {
      left.remove(voter);
    }
  }

  /** Records that a store left gracefully, which is as conclusive as a proof of process exit. */
  void left(StoreId voter, UniqueAddress process) {
    lastSeen.remove(voter);
    left.put(voter, process);
  }

  Optional<Member> lastOf(StoreId voter) {
    return Optional.ofNullable(lastSeen.get(voter));
  }

  /**
   * Returns the last processes of stores that Akka's gossip does not reach, if they may be alive.
   */
  List<Member> unreachedByGossip() {
    return lastSeen.values().stream()
        .filter(member -> !contains(member.uniqueAddress()) || isUnreachable(member))
        .filter(member -> contains(member.uniqueAddress()) || !isReplaced(member))
        .toList();
  }

  /** Treats the processes of a node as dead until they are reached again, and returns them. */
  List<Member> declareLost(NodeId node) {
    List<Member> lost =
        all()
            .filter(member -> Membership.nodeOf(member.getRoles()).equals(Optional.of(node)))
            .toList();
    lost.forEach(member -> declaredLost.add(member.uniqueAddress()));
    return lost;
  }

  /** Records that a process is reached again, so that it is not treated as dead any more. */
  void onReachable(Member member) {
    declaredLost.remove(member.uniqueAddress());
  }

  /** Whether a process is proven dead, or was declared lost and cannot be reached. */
  boolean isDead(Member member) {
    return exits.isProvenDead(member.uniqueAddress())
        || (declaredLost.contains(member.uniqueAddress()) && isUnreachable(member));
  }

  /** Whether another process has the member's address, which also proves that it has exited. */
  private boolean isReplaced(Member member) {
    return all()
        .anyMatch(
            other ->
                other.address().equals(member.address())
                    && !other.uniqueAddress().equals(member.uniqueAddress()));
  }

  /** Returns the voters whose votes are not needed. */
  Set<StoreId> lost(Roster roster, long now) {
    Set<StoreId> present = stores();
    absentSince.keySet().retainAll(roster.voters());
    absentSince.keySet().removeAll(present);
    left.keySet().retainAll(roster.voters());
    Set<StoreId> lost = new HashSet<>(left.keySet());
    for (StoreId voter : roster.voters()) {
      long since =
          present.contains(voter) ? now : absentSince.computeIfAbsent(voter, absentVoter -> now);
      boolean isDead =
          lastOf(voter).filter(member -> isDead(member) || isReplaced(member)).isPresent();
      if (isDead || now - since > LOST_AFTER.toNanos()) {
        lost.add(voter);
      }
    }
    return lost;
  }

  /** Whether this process has the oldest store of the cluster. */
  boolean isOldestStore() {
    return all()
        .filter(member -> voterOf(member).isPresent() && !isDead(member))
        .min(Member.ageOrdering())
        .filter(cluster.selfMember()::equals)
        .isPresent();
  }

  /** Returns the members that vote both before and after a change. */
  Set<StoreId> staying(Change change, Roster roster) {
    return all()
        .filter(member -> !change.removed().contains(member.uniqueAddress().longUid()))
        .flatMap(member -> voterOf(member).stream())
        .filter(roster.voters()::contains)
        .filter(change.voters()::contains)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the cluster as this process sees it. Call {@link #lost} first. */
  MembershipView membershipView(Roster roster, long now) {
    List<Participant> participants = new ArrayList<>();
    Set<Long> dead = new HashSet<>();
    all()
        .filter(member -> !member.status().equals(MemberStatus.down()))
        .forEach(
            member -> {
              long uid = member.uniqueAddress().longUid();
              participants.add(new Participant(uid, voterOf(member), stageOf(member)));
              if (isDead(member)) {
                dead.add(uid);
              }
            });
    Set<StoreId> awaited = new HashSet<>(roster.voters());
    awaited.removeAll(stores());
    awaited.removeIf(voter -> now - absentSince.getOrDefault(voter, now) > RESTART_GRACE.toNanos());
    return new MembershipView(participants, UnreachableLinks.of(cluster), dead, awaited);
  }

  private static Stage stageOf(Member member) {
    if (member.status().equals(MemberStatus.up())) {
      return Stage.UP;
    }
    return member.status().equals(MemberStatus.joining())
            || member.status().equals(MemberStatus.weaklyUp())
        ? Stage.JOINING
        : Stage.LEAVING;
  }
}
