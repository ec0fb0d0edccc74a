package dev.ringo.metadata.host;

import akka.actor.Address;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.remote.artery.ThisActorSystemQuarantinedEvent;
import com.typesafe.config.Config;
import dev.ringo.cluster.Members;
import dev.ringo.cluster.Membership;
import dev.ringo.cluster.ProcessExited;
import dev.ringo.cluster.ProcessExits;
import dev.ringo.journal.JournalException;
import dev.ringo.metadata.image.ClusterRecord;
import dev.ringo.metadata.membership.MembershipRule;
import dev.ringo.metadata.membership.MembershipView;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the {@link MembershipRule} in Akka Cluster. */
final class MembershipActor implements MembershipRule.Effects {
  private static final Logger LOG = LoggerFactory.getLogger(MembershipActor.class);

  /** The cluster's state may lag behind its events. */
  private static final Duration EVENT_DELAY = Duration.ofMillis(20);

  private static final Duration ACTIVE_INTERVAL = Duration.ofMillis(100);
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(2);

  /** The notice of the log's leader, on the system's event stream. */
  record Downed(long uid) {}

  private enum Check {
    INSTANCE
  }

  private final Cluster cluster;
  private final MetadataLog log;
  private final ProcessExits exits;
  private final MembershipRule rule;
  private final long uid;

  /** The members that this actor has downed. */
  private final Set<Long> downed = new HashSet<>();

  private MembershipActor(ActorSystem<?> system) {
    Config config = system.settings().config();
    cluster = Cluster.get(system);
    log = MetadataLog.get(system);
    exits = ProcessExits.get(system);
    uid = cluster.selfUniqueAddress().longUid();
    rule =
        new MembershipRule(
            uid,
            this,
            config.getDuration("ringo.failure-detection.stable-after"),
            config.getDuration("ringo.metadata.rejoin-delay"));
  }

  /** Creates the actor. It survives a start that fails because the machine is too busy. */
  static Behavior<Object> create() {
    return Behaviors.supervise(Behaviors.setup(MembershipActor::start))
        .onFailure(SupervisorStrategy.restartWithBackoff(IDLE_INTERVAL, IDLE_INTERVAL, 0));
  }

  private static Behavior<Object> start(ActorContext<Object> context) {
    MembershipActor actor;
    try {
      actor = new MembershipActor(context.getSystem());
    } catch (JournalException e) {
      // The start of the store fails with the same exception.
      return Behaviors.empty();
    }
    ActorRef<Object> self = context.getSelf();
    akka.actor.ActorRef classic = Adapter.toClassic(self);
    actor.cluster.subscribe(
        classic, ClusterEvent.MemberEvent.class, ClusterEvent.ReachabilityEvent.class);
    actor.cluster.system().eventStream().subscribe(classic, ThisActorSystemQuarantinedEvent.class);
    actor.cluster.system().eventStream().subscribe(classic, ProcessExited.class);
    actor.cluster.system().eventStream().subscribe(classic, Downed.class);
    actor.log.subscribe(
        delta -> {
          if (delta.changesMembers()) {
            self.tell(Check.INSTANCE);
          }
        });
    return Behaviors.withTimers(
        timers ->
            Behaviors.receiveMessage(
                message -> {
                  if (message instanceof ThisActorSystemQuarantinedEvent event) {
                    actor.onQuarantined(event.remoteAddress().address());
                  } else if (message.equals(new Downed(actor.uid))) {
                    actor.down(actor.uid, MembershipRule.DOWNED);
                  }
                  Duration pause = actor.check();
                  timers.startSingleTimer(
                      Check.INSTANCE, message == Check.INSTANCE ? pause : EVENT_DELAY);
                  return Behaviors.same();
                }));
  }

  /** Returns the time until the next check. */
  private Duration check() {
    List<Member> members =
        Members.of(cluster)
            .filter(it -> !it.status().equals(MemberStatus.down()))
            .sorted(Member.ageOrdering())
            .toList();
    if (downed.contains(uid)
        || cluster.isTerminated()
        || cluster.selfMember().status().equals(MemberStatus.down())
        || (members.isEmpty() && isShuttingDown())) {
      return IDLE_INTERVAL;
    }
    MembershipView view =
        new MembershipView(
            members.stream().map(Members::uidOf).toList(),
            uidsOf(members, it -> Members.storeOf(it).isPresent()),
            uidsOf(members, Membership::isJoining),
            UnreachableLinks.of(cluster),
            uidsOf(members, it -> exits.isProvenDead(it.uniqueAddress())));
    downed.retainAll(view.members());
    LogState state = log.state();
    boolean isPending =
        rule.advance(
            state.snapshot().cluster(),
            state.status(),
            view,
            TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    return isPending || (state.status().isEmpty() && !state.isInMinority())
        ? ACTIVE_INTERVAL
        : IDLE_INTERVAL;
  }

  private static Set<Long> uidsOf(List<Member> members, Predicate<Member> selected) {
    return members.stream().filter(selected).map(Members::uidOf).collect(Collectors.toSet());
  }

  private boolean isShuttingDown() {
    return CoordinatedShutdown.get(cluster.system()).getShutdownReason().isPresent();
  }

  /** Only this tells a client member that a node has removed it. Akka does not always send it. */
  private void onQuarantined(Address remote) {
    String address = Members.hostPort(remote);
    if (!isShuttingDown()
        && log.image().cluster().stores().stream()
            .anyMatch(it -> it.location().address().equals(address))) {
      down(uid, address + " has removed it");
    }
  }

  @Override
  public void propose(ClusterRecord record) {
    log.propose(record, PROPOSAL_TIMEOUT);
  }

  @Override
  public void down(long process, String reason) {
    Optional<Member> member =
        Members.of(cluster).filter(it -> Members.uidOf(it) == process).findAny();
    if (!downed.add(process)
        || member.filter(it -> it.status().equals(MemberStatus.exiting())).isPresent()) {
      return;
    }
    if (member.isPresent()) {
      LOG.warn("Removing {}: {}", member.get(), reason);
      cluster.down(member.get().address());
    } else if (process == uid) {
      LOG.warn("Stopping this member: {}", reason);
      CoordinatedShutdown.get(cluster.system()).runAll(CoordinatedShutdown.clusterDowningReason());
    }
  }

  @Override
  public void join(List<String> addresses) {
    cluster.joinSeedNodes(
        addresses.isEmpty()
            ? List.of(cluster.selfAddress())
            : addresses.stream().map(it -> Members.addressOf(cluster, it)).toList());
  }
}
