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
import akka.cluster.ClusterEvent;
import akka.cluster.ClusterEvent.ClusterDomainEvent;
import akka.cluster.ClusterEvent.MemberRemoved;
import akka.cluster.ClusterEvent.ReachableMember;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.remote.artery.ThisActorSystemQuarantinedEvent;
import dev.ringo.membership.Change;
import dev.ringo.membership.MembershipVote;
import dev.ringo.membership.MembershipVote.Decided;
import dev.ringo.membership.MembershipVote.Message;
import dev.ringo.membership.MembershipVote.Outgoing;
import dev.ringo.membership.Roster;
import dev.ringo.membership.StoreId;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The actor that votes on cluster membership (on storage nodes) and downs members that were voted
 * out. It announces the latest decision through {@link OtherClusters}: a side of a network
 * partition with an older decision shuts down, so that its processes can join the newer side. A
 * client member has no vote, and shuts down when the cluster removes it.
 */
final class MembershipVoter extends AbstractBehavior<Object> {

  private static final Duration EVENT_DELAY = Duration.ofMillis(20);
  private static final Duration ACTIVE_INTERVAL = Duration.ofMillis(100);
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(5);

  /** Minimum interval between a store's proposals. */
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

  /** Interval between the first attempts of two stores. */
  private static final Duration STAGGER = Duration.ofMillis(150);

  /**
   * Time after which a store leaves a cluster without a majority of the voters, which may be
   * starting.
   */
  private static final Duration MINORITY_TIMEOUT = StoreMembers.LOST_AFTER.multipliedBy(2);

  private enum Check {
    INSTANCE
  }

  private final TimerScheduler<Object> timers;
  private final ActorSystem system;
  private final Cluster cluster;
  private final StoreMembers members;
  private final OtherClusters others;
  private final Duration stableAfter;
  private final Optional<StoreId> self;

  /** The voter of this store. A client member has an unknown id, and only listens. */
  private final StoreId id;

  private final VoteStorage storage;
  private final MembershipVote vote;

  private Optional<Change> pendingChange = Optional.empty();
  private long pendingSince;
  private long attemptedAt;
  private long announcedAt;

  /** The time when the others were first asked for a roster. */
  private OptionalLong askedAt = OptionalLong.empty();

  /**
   * The time when a majority of the voters was last in this cluster; empty before this store is a
   * member.
   */
  private OptionalLong majorityLastSeenAt = OptionalLong.empty();

  /** The time when a client member last reached a store. */
  private OptionalLong storeLastReachedAt = OptionalLong.empty();

  private boolean hasWarned;

  private MembershipVoter(ActorContext<Object> context, TimerScheduler<Object> timers) {
    super(context);
    context.setLoggerName(MembershipVoter.class);
    this.timers = timers;
    this.system = Adapter.toClassic(context.getSystem());
    this.cluster = Cluster.get(system);
    this.members = new StoreMembers(cluster, ProcessExits.get(context.getSystem()));
    this.stableAfter =
        system.settings().config().getDuration("ringo.failure-detection.stable-after");
    this.self = StoreMembers.voterOf(cluster.selfMember());
    this.storage = VoteStorage.of(system);
    this.others = new OtherClusters(context, cluster, members, storage);
    this.id = self.orElseGet(() -> new StoreId(NodeId.random(), 0));
    this.vote = new MembershipVote(id, storage.read(system));
    akka.actor.ActorRef classic = Adapter.toClassic(context.getSelf());
    cluster.subscribe(classic, ClusterEvent.initialStateAsEvents(), ClusterDomainEvent.class);
    system.eventStream().subscribe(classic, ThisActorSystemQuarantinedEvent.class);
    system.eventStream().subscribe(classic, ProcessExited.class);
  }

  /**
   * Creates the voter. It survives a transient disk failure, and a start that fails because the
   * machine is too busy.
   */
  static Behavior<Object> create() {
    return Behaviors.supervise(Behaviors.setup(MembershipVoter::start))
        .onFailure(SupervisorStrategy.restartWithBackoff(RETRY_INTERVAL, IDLE_INTERVAL, 0));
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
        .onMessage(ProcessExited.class, exited -> check())
        .onMessage(ForgetNode.class, this::onForgetNode)
        .onMessage(OtherClusters.Greeting.class, this::onGreeting)
        .onMessage(OtherClusters.Found.class, this::onFound)
        .onMessage(MemberRemoved.class, this::onRemoved)
        .onMessage(ReachableMember.class, this::onReached)
        .onMessage(ClusterDomainEvent.class, event -> scheduleCheck(EVENT_DELAY))
        .onMessageEquals(Check.INSTANCE, this::check)
        .onAnyMessage(other -> this)
        .build();
  }

  private Behavior<Object> scheduleCheck(Duration delay) {
    timers.startSingleTimer(Check.INSTANCE, delay);
    return this;
  }

  private Behavior<Object> onForgetNode(ForgetNode lost) {
    members
        .declareLost(lost.node())
        .forEach(
            member -> getContext().getLog().warn("{} was declared lost by an operator", member));
    return check();
  }

  private Behavior<Object> onRemoved(MemberRemoved event) {
    if (event.previousStatus().equals(MemberStatus.exiting())) {
      StoreMembers.voterOf(event.member())
          .ifPresent(voter -> members.left(voter, event.member().uniqueAddress()));
      storage.forget(event.member().address());
    }
    return scheduleCheck(EVENT_DELAY);
  }

  private Behavior<Object> onReached(ReachableMember event) {
    members.onReachable(event.member());
    return scheduleCheck(EVENT_DELAY);
  }

  private Behavior<Object> onMessage(Message message) {
    Roster known = vote.roster();
    handle(message);
    return vote.roster().equals(known) ? this : check();
  }

  private void handle(Message message) {
    if (self.isPresent() && vote.roster().hasDivergedFrom(message.roster())) {
      // Adopting the other roster destroys the evidence, so the split is saved first.
      ClusterView.get(getContext().getSystem()).markSplit(vote.roster(), message.roster());
    }
    send(vote.receive(message));
  }

  /** Persists the votes before sending them. */
  private void send(List<Outgoing> messages) {
    if (self.isPresent()) {
      storage.write(system, vote.state());
    }
    for (Outgoing sent : messages) {
      if (sent.to().equals(id)) {
        getContext().getSelf().tell(sent.message());
      } else {
        others.send(sent.to(), sent.message(), announcement());
      }
    }
  }

  private Decided announcement() {
    return new Decided(id, vote.roster());
  }

  /** Shuts down this side of a network partition if the other side has a newer decision. */
  private Behavior<Object> onGreeting(OtherClusters.Greeting greeting) {
    StoreId from = greeting.announcement().from();
    if (self.isEmpty()
        || !isUp()
        || members.contains(greeting.from())
        || !storage.knows(from, greeting.from().address())) {
      return this;
    }
    others.greetedBy(from, greeting.from().address());
    handle(greeting.announcement());
    boolean isOutdated = vote.roster().isNewerThan(greeting.announcement().roster());
    if (!isOutdated && !hasMajority(Set.of())) {
      storage.setNewerCluster(greeting.from().address());
      leave();
    }
    return check();
  }

  private boolean isUp() {
    return cluster.selfMember().status().equals(MemberStatus.up());
  }

  private Behavior<Object> onFound(OtherClusters.Found found) {
    if (self.isPresent()) {
      others.greet(found.address(), announcement());
    }
    return this;
  }

  /** Downs this member if another member has removed it, and so drops its messages. */
  private Behavior<Object> onQuarantined(ThisActorSystemQuarantinedEvent event) {
    Address remote = event.remoteAddress().address();
    if (members.all().anyMatch(member -> member.address().equals(remote))) {
      getContext().getLog().warn("{} has removed this member", remote);
      cluster.down(cluster.selfAddress());
    }
    return this;
  }

  private Behavior<Object> check() {
    // Schedules the next check even if persisting the votes fails below.
    scheduleCheck(IDLE_INTERVAL);
    long now = System.nanoTime();
    members.byPrecedence().forEach(this::observe);
    applyDecision();
    if (self.isEmpty()) {
      downIfNoStores(now);
      return this;
    } else if (!isUp()) {
      return this;
    }
    Set<StoreId> lost = members.lost(vote.roster(), now);
    bootstrapRoster(lost, now);
    leaveIfMinority(lost, now);
    if (now - announcedAt > IDLE_INTERVAL.toNanos()) {
      announcedAt = now;
      others.announce(announcement());
    }
    Optional<Change> change =
        members.membershipView(vote.roster(), now).desiredChange(vote.roster(), uid());
    if (!change.equals(pendingChange)) {
      pendingChange = change;
      pendingSince = now;
      vote.withdraw();
      hasWarned = false;
    }
    pendingChange
        .filter(one -> vote.roster().number() > 0)
        .ifPresent(one -> propose(one, lost, now));
    return scheduleCheck(
        pendingChange.isPresent() || vote.roster().number() == 0 ? ACTIVE_INTERVAL : IDLE_INTERVAL);
  }

  private void observe(Member member) {
    Optional<StoreId> store = StoreMembers.voterOf(member);
    store.ifPresent(voter -> members.observe(voter, member));
    store.ifPresent(voter -> others.joined(voter, member));
  }

  /** Downs a client member if all stores are gone: they may be in another cluster. */
  private void downIfNoStores(long now) {
    boolean reachesStore =
        members
            .all()
            .filter(member -> StoreMembers.voterOf(member).isPresent())
            .anyMatch(member -> !members.isUnreachable(member));
    if (reachesStore) {
      storeLastReachedAt = OptionalLong.of(now);
    } else if (storeLastReachedAt.isPresent()
        && now - storeLastReachedAt.getAsLong() > StoreMembers.LOST_AFTER.toNanos()) {
      getContext()
          .getLog()
          .warn("No store of this cluster is reachable: shutting down this member");
      cluster.down(cluster.selfAddress());
    }
  }

  /** Leaves this cluster if it no longer has a majority of the last decision's voters. */
  private void leaveIfMinority(Set<StoreId> lost, long now) {
    if (majorityLastSeenAt.isEmpty() || hasMajority(lost)) {
      majorityLastSeenAt = OptionalLong.of(now);
    } else if (now - majorityLastSeenAt.getAsLong() > MINORITY_TIMEOUT.toNanos()
        || vote.roster().removed().contains(uid())) {
      leave();
    }
  }

  /** Whether this cluster has a majority of the last decision's voters. */
  private boolean hasMajority(Set<StoreId> lost) {
    Set<StoreId> present = members.stores();
    present.removeAll(others.outside());
    return vote.roster().number() == 0 || vote.roster().isDecidedBy(present, lost);
  }

  private void leave() {
    getContext().getLog().warn("A majority of the stores is in another cluster: leaving this one");
    // Client members would otherwise be left behind.
    members
        .all()
        .filter(member -> StoreMembers.voterOf(member).isEmpty())
        .forEach(member -> cluster.down(member.address()));
    cluster.down(cluster.selfAddress());
  }

  private long uid() {
    return cluster.selfUniqueAddress().longUid();
  }

  private void applyDecision() {
    Roster roster = vote.roster();
    members
        .all()
        .filter(member -> roster.removed().contains(member.uniqueAddress().longUid()))
        .filter(member -> !isDeparting(member))
        .forEach(
            member -> {
              getContext().getLog().warn("The remaining nodes voted to remove {}", member);
              cluster.down(member.address());
            });
  }

  private static boolean isDeparting(Member member) {
    return member.status().equals(MemberStatus.exiting())
        || member.status().equals(MemberStatus.down())
        || member.status().equals(MemberStatus.removed());
  }

  /** Creates a roster on the oldest store, if no store knows one or all voters are lost. */
  private void bootstrapRoster(Set<StoreId> lost, long now) {
    Roster roster = vote.roster();
    Set<StoreId> present = members.stores();
    boolean mayBeKnown = roster.number() == 0 && present.size() > 1;
    if (mayBeKnown) {
      present.stream()
          .filter(voter -> !voter.equals(id))
          .forEach(voter -> send(List.of(new Outgoing(voter, announcement()))));
      askedAt = askedAt.isPresent() ? askedAt : OptionalLong.of(now);
    }
    boolean isAnswered = !mayBeKnown || now - askedAt.getAsLong() > 4 * RETRY_INTERVAL.toNanos();
    if (isAnswered && lost.containsAll(roster.voters()) && members.isOldestStore()) {
      vote.bootstrap(lost);
      send(List.of());
    }
  }

  /**
   * Proposes a change once the view was stable for a while, or immediately if all removed processes
   * are proven dead. Proposals are staggered by voter id, lowest first.
   */
  private void propose(Change change, Set<StoreId> lost, long now) {
    boolean isProven =
        members
            .all()
            .filter(member -> change.removed().contains(member.uniqueAddress().longUid()))
            .allMatch(members::isDead);
    long rank = change.voters().headSet(id).size();
    long due = pendingSince + (isProven ? 0 : stableAfter.toNanos()) + rank * STAGGER.toNanos();
    if (now - due >= 0 && now - attemptedAt >= RETRY_INTERVAL.toNanos()) {
      attemptedAt = now;
      Set<StoreId> needed = isProven ? Set.of() : members.staying(change, vote.roster());
      send(vote.propose(change, needed, lost));
    }
    if (!hasWarned
        && now - pendingSince > 2 * stableAfter.toNanos() + StoreMembers.LOST_AFTER.toNanos() / 6) {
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
