package dev.ringo.cluster;

import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent.ClusterDomainEvent;
import akka.cluster.ClusterEvent.MemberRemoved;
import akka.cluster.ClusterEvent.ReachableMember;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.remote.artery.ThisActorSystemQuarantinedEvent;
import dev.ringo.membership.Change;
import dev.ringo.membership.MembershipVote.Message;
import dev.ringo.membership.MembershipVote.News;
import dev.ringo.membership.MembershipVote.Sent;
import dev.ringo.membership.MembershipVote;
import dev.ringo.membership.Roster;
import dev.ringo.membership.Voter;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The actor that votes on the members of the cluster, if it has copies, and downs members that were
 * voted out. It announces the last decision through {@link OtherClusters}: a part of the cluster
 * with an older decision ends, and its processes can join the newer part. A member without copies
 * has no vote, and ends when the cluster has removed it.
 */
final class MembershipVoter extends AbstractBehavior<Object> {

  private static final Duration SOON = Duration.ofMillis(20);
  private static final Duration BUSY = Duration.ofMillis(100);
  private static final Duration REST = Duration.ofSeconds(5);

  /** Shortest interval of a store's attempts. */
  private static final Duration ATTEMPT = Duration.ofMillis(500);

  /** Interval between the first attempts of two stores. */
  private static final Duration TURN = Duration.ofMillis(150);

  /** Time after which a store leaves a cluster without most voters, which may be starting. */
  private static final Duration ASTRAY = StoreMembers.LOST.multipliedBy(2);

  private enum Look {
    INSTANCE
  }

  private final TimerScheduler<Object> timers;
  private final ActorSystem system;
  private final Cluster cluster;
  private final StoreMembers members;
  private final OtherClusters others;
  private final Duration stableAfter;
  private final Optional<Voter> self;

  /** The voter of this store. A member without copies has an unknown id, and only listens. */
  private final Voter id;

  private final VoteMemory memory;
  private final MembershipVote vote;

  private Optional<Change> wanted = Optional.empty();
  private long wantedSince;
  private long attemptedAt;
  private long spreadAt;

  /** The time when the others were first asked for a roster. */
  private OptionalLong askedAt = OptionalLong.empty();

  /** The time when most voters were last in this cluster; empty before this store is a member. */
  private OptionalLong withMostAt = OptionalLong.empty();

  /** The time when a member without copies last reached a store. */
  private OptionalLong withStoreAt = OptionalLong.empty();

  private boolean hasWarned;

  private MembershipVoter(ActorContext<Object> context, TimerScheduler<Object> timers) {
    super(context);
    context.setLoggerName(MembershipVoter.class);
    this.timers = timers;
    this.system = Adapter.toClassic(context.getSystem());
    this.cluster = Cluster.get(system);
    this.members = new StoreMembers(cluster, ProvenDead.get(context.getSystem()));
    this.stableAfter =
        system.settings().config().getDuration("ringo.failure-detection.stable-after");
    this.self = StoreMembers.voterOf(cluster.selfMember());
    this.memory = VoteMemory.of(system);
    this.others = new OtherClusters(context, cluster, members, memory);
    this.id = self.orElseGet(() -> new Voter(NodeId.random(), 0));
    this.vote = new MembershipVote(id, memory.read(system));
    akka.actor.ActorRef classic = Adapter.toClassic(context.getSelf());
    cluster.subscribe(classic, ClusterEvent.initialStateAsEvents(), ClusterDomainEvent.class);
    system.eventStream().subscribe(classic, ThisActorSystemQuarantinedEvent.class);
    system.eventStream().subscribe(classic, ProcessDied.class);
  }

  /**
   * Creates the voter. It survives a disk that fails for a moment, and a start that fails because
   * the machine is too busy.
   */
  static Behavior<Object> create() {
    return Behaviors.supervise(Behaviors.setup(MembershipVoter::start))
        .onFailure(SupervisorStrategy.restartWithBackoff(ATTEMPT, REST, 0));
  }

  private static Behavior<Object> start(ActorContext<Object> context) {
    return Behaviors.withTimers(
        timers -> {
          MembershipVoter voter = new MembershipVoter(context, timers);
          return Behaviors.supervise(Behaviors.setup(same -> voter))
              .onFailure(SupervisorStrategy.resume());
        });
  }

  @Override
  public Receive<Object> createReceive() {
    return newReceiveBuilder()
        .onMessage(Message.class, this::onMessage)
        .onMessage(ThisActorSystemQuarantinedEvent.class, this::onQuarantined)
        .onMessage(ProcessDied.class, died -> look())
        .onMessage(GivenUp.class, this::onGivenUp)
        .onMessage(OtherClusters.Greeting.class, this::onGreeting)
        .onMessage(OtherClusters.Found.class, this::onFound)
        .onMessage(MemberRemoved.class, this::onRemoved)
        .onMessage(ReachableMember.class, this::onReached)
        .onMessage(ClusterDomainEvent.class, event -> lookAfter(SOON))
        .onMessageEquals(Look.INSTANCE, this::look)
        .onAnyMessage(other -> this)
        .build();
  }

  private Behavior<Object> lookAfter(Duration pause) {
    timers.startSingleTimer(Look.INSTANCE, pause);
    return this;
  }

  private Behavior<Object> onGivenUp(GivenUp lost) {
    members
        .giveUp(lost.node())
        .forEach(member -> getContext().getLog().warn("{} was declared lost by an operator", member));
    return look();
  }

  private Behavior<Object> onRemoved(MemberRemoved event) {
    if (event.previousStatus().equals(MemberStatus.exiting())) {
      StoreMembers.voterOf(event.member())
          .ifPresent(voter -> members.left(voter, event.member().uniqueAddress()));
      memory.forget(event.member().address());
    }
    return lookAfter(SOON);
  }

  private Behavior<Object> onReached(ReachableMember event) {
    members.reached(event.member());
    return lookAfter(SOON);
  }

  private Behavior<Object> onMessage(Message message) {
    Roster known = vote.roster();
    send(vote.receive(message));
    return vote.roster().equals(known) ? this : look();
  }

  /** Stores the votes before it sends them. */
  private void send(List<Sent> messages) {
    if (self.isPresent()) {
      memory.write(system, vote.state());
    }
    for (Sent sent : messages) {
      if (sent.to().equals(id)) {
        getContext().getSelf().tell(sent.message());
      } else {
        others.send(sent.to(), sent.message(), news());
      }
    }
  }

  private News news() {
    return new News(id, vote.roster());
  }

  /** Ends this part of the cluster if the other part knows a newer decision. */
  private Behavior<Object> onGreeting(OtherClusters.Greeting greeting) {
    Voter from = greeting.news().from();
    if (self.isEmpty()
        || !isUp()
        || members.contains(greeting.from())
        || !memory.knows(from, greeting.from().address())) {
      return this;
    }
    others.greetedBy(from, greeting.from().address());
    send(vote.receive(greeting.news()));
    boolean isOutdated = vote.roster().isNewerThan(greeting.news().roster());
    if (!isOutdated && !isWithMost(Set.of())) {
      memory.leavesFor(greeting.from().address());
      leave();
    }
    return look();
  }

  private boolean isUp() {
    return cluster.selfMember().status().equals(MemberStatus.up());
  }

  private Behavior<Object> onFound(OtherClusters.Found found) {
    if (self.isPresent()) {
      others.greet(found.address(), news());
    }
    return this;
  }

  /** Ends this member if another member has removed it, and so drops its messages. */
  private Behavior<Object> onQuarantined(ThisActorSystemQuarantinedEvent event) {
    Address remote = event.remoteAddress().address();
    if (members.all().anyMatch(member -> member.address().equals(remote))) {
      getContext().getLog().warn("{} has removed this member", remote);
      cluster.down(cluster.selfAddress());
    }
    return this;
  }

  private Behavior<Object> look() {
    // Looks again even if a write of the votes fails below.
    lookAfter(REST);
    long now = System.nanoTime();
    members.byStanding().forEach(this::see);
    carryOut();
    if (self.isEmpty()) {
      endWithoutStores(now);
      return this;
    } else if (!isUp()) {
      return this;
    }
    Set<Voter> lost = members.lost(vote.roster(), now);
    begin(lost, now);
    leaveIfAstray(lost, now);
    if (now - spreadAt > REST.toNanos()) {
      spreadAt = now;
      others.spread(news());
    }
    Optional<Change> change = members.attendance(vote.roster(), now).wanted(vote.roster(), uid());
    if (!change.equals(wanted)) {
      wanted = change;
      wantedSince = now;
      vote.withdraw();
      hasWarned = false;
    }
    wanted.filter(one -> vote.roster().number() > 0).ifPresent(one -> propose(one, lost, now));
    return lookAfter(wanted.isPresent() || vote.roster().number() == 0 ? BUSY : REST);
  }

  private void see(Member member) {
    Optional<Voter> store = StoreMembers.voterOf(member);
    store.ifPresent(voter -> members.see(voter, member));
    store.ifPresent(voter -> others.joined(voter, member));
  }

  /** Ends a member without copies if all stores are gone: they may be in another cluster. */
  private void endWithoutStores(long now) {
    boolean isWithStore =
        members
            .all()
            .filter(member -> StoreMembers.voterOf(member).isPresent())
            .anyMatch(member -> !members.isUnreachable(member));
    if (isWithStore) {
      withStoreAt = OptionalLong.of(now);
    } else if (withStoreAt.isPresent()
        && now - withStoreAt.getAsLong() > StoreMembers.LOST.toNanos()) {
      getContext()
          .getLog()
          .warn("No store of this cluster is reachable: shutting down this member");
      cluster.down(cluster.selfAddress());
    }
  }

  /** Leaves this cluster if most voters of the last decision are not in it any more. */
  private void leaveIfAstray(Set<Voter> lost, long now) {
    if (withMostAt.isEmpty() || isWithMost(lost)) {
      withMostAt = OptionalLong.of(now);
    } else if (now - withMostAt.getAsLong() > ASTRAY.toNanos()
        || vote.roster().removed().contains(uid())) {
      leave();
    }
  }

  /** Whether most voters of the last decision are members of this cluster. */
  private boolean isWithMost(Set<Voter> lost) {
    Set<Voter> present = members.stores();
    present.removeAll(others.outside());
    return vote.roster().number() == 0 || vote.roster().isDecidedBy(present, lost);
  }

  private void leave() {
    getContext().getLog().warn("A majority of the stores is in another cluster: leaving this one");
    // Members without copies would be left alone.
    members
        .all()
        .filter(member -> StoreMembers.voterOf(member).isEmpty())
        .forEach(member -> cluster.down(member.address()));
    cluster.down(cluster.selfAddress());
  }

  private long uid() {
    return cluster.selfUniqueAddress().longUid();
  }

  private void carryOut() {
    Roster roster = vote.roster();
    members
        .all()
        .filter(member -> roster.removed().contains(member.uniqueAddress().longUid()))
        .filter(member -> !isOnItsWayOut(member))
        .forEach(
            member -> {
              getContext().getLog().warn("A majority of the stores voted to remove {}", member);
              cluster.down(member.address());
            });
  }

  private static boolean isOnItsWayOut(Member member) {
    return member.status().equals(MemberStatus.exiting())
        || member.status().equals(MemberStatus.down())
        || member.status().equals(MemberStatus.removed());
  }

  /** Creates a roster on the oldest store, if no store knows one or all voters are lost. */
  private void begin(Set<Voter> lost, long now) {
    Roster roster = vote.roster();
    Set<Voter> present = members.stores();
    boolean mayBeKnown = roster.number() == 0 && present.size() > 1;
    if (mayBeKnown) {
      present.stream()
          .filter(voter -> !voter.equals(id))
          .forEach(voter -> send(List.of(new Sent(voter, news()))));
      askedAt = askedAt.isPresent() ? askedAt : OptionalLong.of(now);
    }
    boolean isAnswered = !mayBeKnown || now - askedAt.getAsLong() > 4 * ATTEMPT.toNanos();
    if (isAnswered && lost.containsAll(roster.voters()) && members.isOldestStore()) {
      vote.found(lost);
      send(List.of());
    }
  }

  /**
   * Proposes a change once the view was stable for a while, or at once if all removed processes are
   * proven dead. The voters take turns, the one with the lowest id first.
   */
  private void propose(Change change, Set<Voter> lost, long now) {
    boolean isSure =
        members
            .all()
            .filter(member -> change.removed().contains(member.uniqueAddress().longUid()))
            .allMatch(members::isDead);
    long turn = change.voters().headSet(id).size();
    long due = wantedSince + (isSure ? 0 : stableAfter.toNanos()) + turn * TURN.toNanos();
    if (now - due >= 0 && now - attemptedAt >= ATTEMPT.toNanos()) {
      attemptedAt = now;
      Set<Voter> needed = isSure ? Set.of() : members.staying(change, vote.roster());
      send(vote.propose(change, needed, lost));
    }
    if (!hasWarned
        && now - wantedSince > 2 * stableAfter.toNanos() + StoreMembers.LOST.toNanos() / 6) {
      hasWarned = true;
      getContext()
          .getLog()
          .warn(
              "Removing members requires a majority of the {} voting stores, but too few are"
            + " reachable or their disks are slow",
              vote.roster().voters().size());
    }
  }
}
