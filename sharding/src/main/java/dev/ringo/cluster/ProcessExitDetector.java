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

/** Monitors the processes of other members, and publishes a proof when one exits. */
final class ProcessExitDetector implements PortMonitor.Listener {

  /** Check interval. Akka starts monitoring a new member's heartbeats only after a delay. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(ProcessExitDetector.class);

  private final Cluster cluster;
  private final ExitProofs proofs;
  private final FailureDetectionSettings settings;
  private final PortMonitor ports;

  private ProcessExitDetector(
      Cluster cluster, ExitProofs proofs, FailureDetectionSettings settings) {
    this.cluster = cluster;
    this.proofs = proofs;
    this.settings = settings;
    this.ports = new PortMonitor(settings, this);
  }

  /** Creates the actor, which checks the members when they change, and every second. */
  static Behavior<Object> create(ExitProofs proofs, FailureDetectionSettings settings) {
    return Behaviors.setup(
        context -> {
          ProcessExitDetector detector =
              new ProcessExitDetector(Cluster.get(context.getSystem()), proofs, settings);
          akka.cluster.typed.Cluster.get(context.getSystem())
              .subscriptions()
              .tell(Subscribe.create(context.getSelf().narrow(), MemberEvent.class));
          return Behaviors.withTimers(
              timers -> {
                timers.startTimerWithFixedDelay("look", CHECK_INTERVAL);
                return Behaviors.receive(Object.class)
                    .onSignal(PostStop.class, stopped -> detector.close())
                    .onAnyMessage(message -> detector.watchMembers())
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
    boolean isSmall = others.size() <= settings.maxWatched();
    ports.watch(
        others.stream()
            .filter(member -> isSmall || cluster.failureDetector().isMonitoring(member.address()))
            .sorted(
                Comparator.comparing(this::isBeforeThis).thenComparing(Comparator.naturalOrder()))
            .limit(settings.maxWatched())
            .collect(Collectors.toSet()));
    return Behaviors.same();
  }

  /**
   * Whether a member sorts before this one. Circular ordering ensures that every member is watched.
   */
  private boolean isBeforeThis(UniqueAddress member) {
    return member.compareTo(cluster.selfUniqueAddress()) < 0;
  }

  private Stream<Member> members() {
    return StreamSupport.stream(cluster.state().getMembers().spliterator(), false);
  }

  @Override
  public void onConnected(UniqueAddress member) {
    proofs.reached(member, System.nanoTime());
  }

  @Override
  public void onExit(UniqueAddress member) {
    Optional<Member> dead = members().filter(one -> one.uniqueAddress().equals(member)).findAny();
    // Akka's failure detector reports a proof only for members that it knows, and learns of a new
    // one after a second. A live member must not be registered: it may send no heartbeats here.
    if (dead.isPresent() && !cluster.failureDetector().isMonitoring(member.address())) {
      cluster.failureDetector().heartbeat(member.address());
    }
    proofs.add(member, System.nanoTime());
    ProofAwareFailureDetector.markExited(cluster.failureDetector(), member.address());
    dead.ifPresent(one -> LOG.info("The process of {} is dead: its port refuses connections", one));
    cluster.system().eventStream().publish(new ProcessExited(member));
  }

  private Behavior<Object> close() {
    ports.close();
    return Behaviors.same();
  }
}
