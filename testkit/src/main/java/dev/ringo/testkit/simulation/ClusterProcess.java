package dev.ringo.testkit.simulation;

import dev.ringo.membership.Attendance.Attendant;
import dev.ringo.membership.Attendance.Stage;
import dev.ringo.membership.Attendance;
import dev.ringo.membership.Change;
import dev.ringo.membership.MembershipVote.Message;
import dev.ringo.membership.MembershipVote.News;
import dev.ringo.membership.MembershipVote.Sent;
import dev.ringo.membership.MembershipVote;
import dev.ringo.membership.MutualReach.Cut;
import dev.ringo.membership.Roster;
import dev.ringo.membership.Voter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A node's actor system in a {@link MembershipWorld}, from its start to its end. It uses the same
 * {@link MembershipVote} and {@link Attendance} as production, and imitates Akka's cluster.
 */
final class ClusterProcess {

  /** The members that a member does not reach, by its last report. */
  private record Heard(int version, Set<Long> unreached) {}

  private final MembershipWorld world;
  private final int node;
  private final long uid;
  private final Voter voter;
  private final MembershipVote vote;

  /** The ids of the processes in this one's cluster; empty before it has joined. */
  private final Set<Long> members = new HashSet<>();

  private final Map<Long, Heard> heard = new HashMap<>();

  ClusterProcess(MembershipWorld world, int node, long uid, Voter voter, MembershipVote vote) {
    this.world = world;
    this.node = node;
    this.uid = uid;
    this.voter = voter;
    this.vote = vote;
  }

  int node() {
    return node;
  }

  Voter voter() {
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

  void found(Set<Voter> lost) {
    vote.found(lost);
    members.add(uid);
    learned();
  }

  /** Carries out one of the regular tasks, some of which need another process. */
  void work(Optional<ClusterProcess> any) {
    Optional<ClusterProcess> other = any.filter(one -> one != this && world.areInTouch(this, one));
    if (!isInCluster()) {
      other.ifPresent(this::join);
    } else if (chance(4)) {
      propose();
    } else if (chance(2)) {
      look();
    } else {
      other.filter(ClusterProcess::isInCluster).ifPresent(this::meet);
    }
  }

  void receive(Message message) {
    List<Sent> answers = vote.receive(message);
    learned();
    world.send(this, answers);
  }

  /** Stores the vote's state, and then removes the members that it names. */
  private void learned() {
    world.store(this, vote.state());
    members.removeAll(roster().removed());
    if (roster().removed().contains(uid)) {
      world.restart(this);
    }
  }

  /** Joins a cluster. Like Akka's, it takes a process in if all its members are connected. */
  private void join(ClusterProcess other) {
    if (!other.isInCluster()) {
      learnFrom(other);
      beginAgain();
      return;
    }
    List<ClusterProcess> others =
        world.processes(other.members).stream().filter(one -> one.node != node).toList();
    boolean isWhole =
        others.stream()
            .allMatch(one -> world.areInTouch(one, other) && one.members.equals(other.members));
    if (isWhole && (!roster().isNewerThan(other.roster()) || chance(50))) {
      world.trace.note(() -> "%d joins %d".formatted(node, other.node));
      Set<Long> now = new HashSet<>(Set.of(uid));
      others.forEach(one -> now.add(one.uid));
      for (ClusterProcess member : world.processes(now)) {
        member.members.clear();
        member.members.addAll(now);
      }
    }
  }

  /** Begins a cluster if none is left. The first voter does this, once most voters are present. */
  private void beginAgain() {
    List<ClusterProcess> there = world.reachedBy(this);
    if (there.stream().anyMatch(one -> one.isInCluster() || one.roster().isNewerThan(roster()))) {
      return;
    }
    List<Voter> present = there.stream().map(ClusterProcess::voter).toList();
    Set<Voter> lost = world.lostStores();
    boolean isFirst =
        roster().voters().stream()
            .filter(present::contains)
            .findFirst()
            .map(voter::equals)
            .orElse(true);
    if (isFirst && (roster().isDecidedBy(present, lost) || lost.containsAll(roster().voters()))) {
      world.trace.note(() -> "%d bootstraps a new cluster".formatted(node));
      found(lost);
    }
  }

  /** Updates the members that this process does not reach. Sometimes errs, like a busy machine. */
  private void look() {
    Set<Long> unreached = new HashSet<>();
    for (ClusterProcess member : world.processes(members)) {
      if (member != this && (!world.areInTouch(this, member) || chance(200))) {
        unreached.add(member.uid);
      }
    }
    int version = heard.containsKey(uid) ? heard.get(uid).version() + 1 : 1;
    heard.put(uid, new Heard(version, unreached));
  }

  /**
   * Exchanges reports and removed members with another process. If both are in different clusters,
   * one of them joins the other.
   */
  private void meet(ClusterProcess other) {
    boolean knowsOther = members.contains(other.uid);
    if (knowsOther && other.members.contains(uid)) {
      heard.forEach(
          (member, news) ->
              other.heard.merge(member, news, (a, b) -> a.version() > b.version() ? a : b));
      members.retainAll(other.members);
      other.members.retainAll(members);
    } else if (knowsOther || learnFrom(other) || !isOfMost()) {
      // In Akka, a process learns in this way that another member has removed it.
      world.restart(this);
    }
  }

  /** Whether most voters are in this cluster. Of two clusters with one roster, one stays. */
  private boolean isOfMost() {
    List<Voter> present = world.processes(members).stream().map(ClusterProcess::voter).toList();
    return roster().isDecidedBy(present, Set.of());
  }

  private boolean learnFrom(ClusterProcess other) {
    boolean isNews = other.roster().isNewerThan(roster());
    if (isNews) {
      receive(new News(other.voter, other.roster()));
    }
    return isNews;
  }

  private void propose() {
    Set<Long> dead = new HashSet<>();
    Set<Voter> lost = world.isStrict ? new HashSet<>() : world.lostStores();
    Set<Voter> present = new HashSet<>();
    List<Attendant> attendants = new ArrayList<>();
    for (ClusterProcess member : world.processes(members)) {
      attendants.add(new Attendant(member.uid, Optional.of(member.voter), Stage.UP));
      present.add(member.voter);
      if (!world.isRunning(member) || (!world.isStrict && !world.areInTouch(this, member))) {
        dead.add(member.uid);
        if (!world.isStrict) {
          lost.add(member.voter);
        }
      }
    }
    Set<Voter> awaited = new HashSet<>(chance(4) ? Set.of() : roster().voters());
    awaited.removeAll(present);
    askForRoster(present);
    if (isFreeToFound() && lost.containsAll(roster().voters())) {
      found(lost);
    }
    Set<Cut<Long>> cuts = new HashSet<>();
    heard.forEach(
        (member, news) -> news.unreached().forEach(one -> cuts.add(new Cut<>(member, one))));
    new Attendance(attendants, cuts, dead, awaited)
        .wanted(roster(), uid)
        .ifPresentOrElse(change -> propose(change, dead, present, lost), vote::withdraw);
    learned();
  }

  private void propose(Change change, Set<Long> dead, Set<Voter> present, Set<Voter> lost) {
    Set<Voter> needed = new HashSet<>(change.voters());
    needed.retainAll(present);
    needed.retainAll(roster().voters());
    boolean isSure = dead.containsAll(change.removed());
    world.send(this, vote.propose(change, isSure ? Set.of() : needed, lost));
  }

  private void askForRoster(Set<Voter> others) {
    if (roster().number() == 0) {
      News news = new News(voter, roster());
      world.send(this, others.stream().map(to -> new Sent(to, news)).toList());
    }
  }

  /** Whether no member knows a roster while this process knows none. */
  private boolean isFreeToFound() {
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
