package dev.ringo.testkit.simulation;

import dev.ringo.membership.Change;
import dev.ringo.membership.MaxClique.BrokenLink;
import dev.ringo.membership.MembershipView;
import dev.ringo.membership.MembershipView.Participant;
import dev.ringo.membership.MembershipView.Stage;
import dev.ringo.membership.MembershipVote;
import dev.ringo.membership.MembershipVote.Decided;
import dev.ringo.membership.MembershipVote.Message;
import dev.ringo.membership.MembershipVote.Outgoing;
import dev.ringo.membership.Roster;
import dev.ringo.membership.StoreId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A node's actor system in a {@link MembershipWorld}, for one incarnation. It uses the same {@link
 * MembershipVote} and {@link MembershipView} as production, and imitates Akka's cluster.
 */
final class ClusterProcess {

  /** The members that a member does not reach, by its last report. */
  private record Reachability(int version, Set<Long> unreachable) {}

  private final MembershipWorld world;
  private final int node;
  private final long uid;
  private final StoreId voter;
  private final MembershipVote vote;

  /** The ids of the processes in this one's cluster; empty before it has joined. */
  private final Set<Long> members = new HashSet<>();

  private final Map<Long, Reachability> reachability = new HashMap<>();

  ClusterProcess(MembershipWorld world, int node, long uid, StoreId voter, MembershipVote vote) {
    this.world = world;
    this.node = node;
    this.uid = uid;
    this.voter = voter;
    this.vote = vote;
  }

  int node() {
    return node;
  }

  StoreId voter() {
    return voter;
  }

  Roster roster() {
    return vote.roster();
  }

  Set<Long> members() {
    return members;
  }

  private boolean isInCluster() {
    return !members.isEmpty();
  }

  private boolean chance(int oneIn) {
    return world.random.nextInt(oneIn) == 0;
  }

  void bootstrap(Set<StoreId> lost) {
    vote.bootstrap(lost);
    members.add(uid);
    applyVoteState();
  }

  /** Carries out one of the regular tasks, some of which need another process. */
  void work(Optional<ClusterProcess> any) {
    Optional<ClusterProcess> other =
        any.filter(one -> one != this && world.areConnected(this, one));
    if (!isInCluster()) {
      other.ifPresent(this::join);
    } else if (chance(4)) {
      propose();
    } else if (chance(2)) {
      detectFailures();
    } else {
      other.filter(ClusterProcess::isInCluster).ifPresent(this::gossipWith);
    }
  }

  void receive(Message message) {
    List<Outgoing> replies = vote.receive(message);
    applyVoteState();
    world.send(this, replies);
  }

  /** Stores the vote's state, and then removes the members that it names. */
  private void applyVoteState() {
    world.store(this, vote.state());
    members.removeAll(roster().removed());
    if (roster().removed().contains(uid)) {
      world.restart(this);
    }
  }

  /** Joins a cluster. Like Akka's, it admits a process if all its members are connected. */
  private void join(ClusterProcess other) {
    if (!other.isInCluster()) {
      learnFrom(other);
      bootstrapIfNeeded();
      return;
    }
    List<ClusterProcess> others =
        world.processes(other.members).stream().filter(one -> one.node != node).toList();
    boolean isConverged =
        others.stream()
            .allMatch(one -> world.areConnected(one, other) && one.members.equals(other.members));
    if (isConverged && (!roster().isNewerThan(other.roster()) || chance(50))) {
      world.trace.log(() -> "%d joins %d".formatted(node, other.node));
      Set<Long> now = new HashSet<>(Set.of(uid));
      others.forEach(one -> now.add(one.uid));
      for (ClusterProcess member : world.processes(now)) {
        member.members.clear();
        member.members.addAll(now);
      }
    }
  }

  /**
   * Bootstraps a cluster if none is left. The first voter does this, once a majority of the voters
   * is present.
   */
  private void bootstrapIfNeeded() {
    List<ClusterProcess> reachable = world.reachedBy(this);
    if (reachable.stream()
        .anyMatch(one -> one.isInCluster() || one.roster().isNewerThan(roster()))) {
      return;
    }
    List<StoreId> present = reachable.stream().map(ClusterProcess::voter).toList();
    Set<StoreId> lost = world.lostStores();
    boolean isFirst =
        roster().voters().stream()
            .filter(present::contains)
            .findFirst()
            .map(voter::equals)
            .orElse(true);
    if (isFirst && (roster().isDecidedBy(present, lost) || lost.containsAll(roster().voters()))) {
      world.trace.log(() -> "%d bootstraps a new cluster".formatted(node));
      bootstrap(lost);
    }
  }

  /**
   * Updates the set of unreachable members, with occasional false positives as on a busy machine.
   */
  private void detectFailures() {
    Set<Long> unreachable = new HashSet<>();
    for (ClusterProcess member : world.processes(members)) {
      if (member != this && (!world.areConnected(this, member) || chance(200))) {
        unreachable.add(member.uid);
      }
    }
    int version = reachability.containsKey(uid) ? reachability.get(uid).version() + 1 : 1;
    reachability.put(uid, new Reachability(version, unreachable));
  }

  /**
   * Exchanges reports and removed members with another process. If both are in different clusters,
   * one of them joins the other.
   */
  private void gossipWith(ClusterProcess other) {
    boolean knowsOther = members.contains(other.uid);
    if (knowsOther && other.members.contains(uid)) {
      reachability.forEach(
          (member, update) ->
              other.reachability.merge(
                  member, update, (a, b) -> a.version() > b.version() ? a : b));
      members.retainAll(other.members);
      other.members.retainAll(members);
    } else if (knowsOther || learnFrom(other) || !hasMajority()) {
      // In Akka, a process learns in this way that another member has removed it.
      world.restart(this);
    }
  }

  /**
   * Whether this cluster has a majority of the voters. Of two clusters with the same roster, only
   * one survives.
   */
  private boolean hasMajority() {
    List<StoreId> present = world.processes(members).stream().map(ClusterProcess::voter).toList();
    return roster().isDecidedBy(present, Set.of());
  }

  private boolean learnFrom(ClusterProcess other) {
    boolean isNewer = other.roster().isNewerThan(roster());
    if (isNewer) {
      receive(new Decided(other.voter, other.roster()));
    }
    return isNewer;
  }

  private void propose() {
    Set<Long> dead = new HashSet<>();
    Set<StoreId> lost = world.isStrict ? new HashSet<>() : world.lostStores();
    Set<StoreId> present = new HashSet<>();
    List<Participant> participants = new ArrayList<>();
    for (ClusterProcess member : world.processes(members)) {
      participants.add(new Participant(member.uid, Optional.of(member.voter), Stage.UP));
      present.add(member.voter);
      if (!world.isRunning(member) || (!world.isStrict && !world.areConnected(this, member))) {
        dead.add(member.uid);
        if (!world.isStrict) {
          lost.add(member.voter);
        }
      }
    }
    Set<StoreId> awaited = new HashSet<>(chance(4) ? Set.of() : roster().voters());
    awaited.removeAll(present);
    askForRoster(present);
    if (mayBootstrap() && lost.containsAll(roster().voters())) {
      bootstrap(lost);
    }
    Set<BrokenLink<Long>> brokenLinks = new HashSet<>();
    reachability.forEach(
        (member, update) ->
            update.unreachable().forEach(one -> brokenLinks.add(new BrokenLink<>(member, one))));
    new MembershipView(participants, brokenLinks, dead, awaited)
        .desiredChange(roster(), uid)
        .ifPresentOrElse(change -> propose(change, dead, present, lost), vote::withdraw);
    applyVoteState();
  }

  private void propose(Change change, Set<Long> dead, Set<StoreId> present, Set<StoreId> lost) {
    Set<StoreId> needed = new HashSet<>(change.voters());
    needed.retainAll(present);
    needed.retainAll(roster().voters());
    boolean isSure = dead.containsAll(change.removed());
    world.send(this, vote.propose(change, isSure ? Set.of() : needed, lost));
  }

  private void askForRoster(Set<StoreId> others) {
    if (roster().number() == 0) {
      Decided update = new Decided(voter, roster());
      world.send(this, others.stream().map(to -> new Outgoing(to, update)).toList());
    }
  }

  /** Whether no member knows a roster while this process knows none. */
  private boolean mayBootstrap() {
    return roster().number() > 0
        || world.processes(members).stream()
            .noneMatch(one -> world.isRunning(one) && one.roster().number() > 0);
  }

  @Override
  public String toString() {
    return "%n  %d, process %d: members %s, roster %d of %s, removed %s, vote %s"
        .formatted(
            node,
            uid,
            members,
            roster().number(),
            roster().voters(),
            roster().removed(),
            vote.state().vote());
  }
}
