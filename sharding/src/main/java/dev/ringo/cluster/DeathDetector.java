package dev.ringo.cluster;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.ClusterEvent.MemberEvent;
import akka.cluster.Member;
import akka.cluster.UniqueAddress;
import akka.cluster.typed.Subscribe;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The watch on the processes of other members, which publishes proofs of their death. */
final class DeathDetector implements PortWatch.Listener {

  /** The period of checks: Akka expects a new member's heartbeats only after a while. */
  private static final Duration LOOK = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(DeathDetector.class);

  private final Cluster cluster;
  private final DeathProofs proofs;
  private final DeathSettings settings;
  private final PortWatch ports;

  private DeathDetector(Cluster cluster, DeathProofs proofs, DeathSettings settings) {
    this.cluster = cluster;
    this.proofs = proofs;
    this.settings = settings;
    this.ports = new PortWatch(settings, this);
  }

  /** Creates the actor, which checks the members when they change, and every second. */
  static Behavior<Object> create(DeathProofs proofs, DeathSettings settings) {
    return Behaviors.setup(
        context -> {
          DeathDetector watch =
              new DeathDetector(Cluster.get(context.getSystem()), proofs, settings);
          akka.cluster.typed.Cluster.get(context.getSystem())
              .subscriptions()
              .tell(Subscribe.create(context.getSelf().narrow(), MemberEvent.class));
          return Behaviors.withTimers(
              timers -> {
                timers.startTimerWithFixedDelay("look", LOOK);
                return Behaviors.receive(Object.class)
                    .onSignal(PostStop.class, stopped -> watch.close())
                    .onAnyMessage(message -> watch.watchMembers())
                    .build();
              });
        });
  }

  /**
   * Watches all members of a small cluster, from the moment they join. In a larger one, watches
   * those whose heartbeats Akka makes this node expect.
   */
  private Behavior<Object> watchMembers() {
    List<UniqueAddress> others =
        members()
            .map(Member::uniqueAddress)
            .filter(member -> !member.equals(cluster.selfUniqueAddress()))
            .toList();
    boolean isSmall = others.size() <= settings.mostWatched();
    ports.watch(
        others.stream()
            .filter(member -> isSmall || cluster.failureDetector().isMonitoring(member.address()))
            .sorted(
                Comparator.comparing(this::isBeforeThis).thenComparing(Comparator.naturalOrder()))
            .limit(settings.mostWatched())
            .collect(Collectors.toSet()));
    return Behaviors.same();
  }

  /** Whether a member is before this one: sorted as a circle, each is watched by some nodes. */
  private boolean isBeforeThis(UniqueAddress member) {
    return member.compareTo(cluster.selfUniqueAddress()) < 0;
  }

  private Stream<Member> members() {
    return StreamSupport.stream(cluster.state().getMembers().spliterator(), false);
  }

  @Override
  public void reached(UniqueAddress member) {
    proofs.reached(member, System.nanoTime());
  }

  @Override
  public void died(UniqueAddress member) {
    Optional<Member> dead = members().filter(one -> one.uniqueAddress().equals(member)).findAny();
    // Akka's failure detector reports a proof only for members that it knows, and learns of a new
    // one after a second. A living member must not be registered: it may send no heartbeats here.
    if (dead.isPresent() && !cluster.failureDetector().isMonitoring(member.address())) {
      cluster.failureDetector().heartbeat(member.address());
    }
    proofs.add(member, System.nanoTime());
    ProofAwareFailureDetector.markExited(cluster.failureDetector(), member.address());
    dead.ifPresent(one -> LOG.info("The process of {} is dead: its port refuses connections", one));
    cluster.system().eventStream().publish(new ProcessDied(member));
  }

  private Behavior<Object> close() {
    ports.close();
    return Behaviors.same();
  }
}
