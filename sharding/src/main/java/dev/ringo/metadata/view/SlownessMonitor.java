package dev.ringo.metadata.view;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ringo.cluster.Members;
import dev.ringo.extension.PermanentActor;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.image.ClusterRecord;
import dev.ringo.replication.SlownessRule;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.ControlMessage;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the {@link SlownessRule} to this store once a second, and records changes in the metadata
 * log. A store's latency is that of its disk plus the round trip to its nearest peer, so a slow
 * link or CPU counts too. See {@code docs/design/faults.md#slow-stores-and-planned-stops}.
 */
public final class SlownessMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(SlownessMonitor.class);
  private static final String NAME = "ringo-slowness";
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_PEERS = 4;

  /** A latency below {@code ringo.replication.max-replica-lag} divided by this is never slow. */
  private static final int THRESHOLD_DIVISOR = 10;

  /** {@code sentNanos} is on the sender's clock. */
  record Ping(NodeId peer, long sentNanos, ActorRef<Pong> replyTo) implements ControlMessage {}

  record Pong(NodeId peer, long sentNanos, long averageNanos) implements ControlMessage {}

  private record Contact(Pong pong, long roundTripNanos) {}

  private enum Tick {
    INSTANCE
  }

  private final ClusterView view;
  private final NodeRpc rpc;
  private final MetadataLog log;
  private final LongSupplier diskNanos;
  private final long uid;
  private final SlownessRule rule;
  private final Map<NodeId, Contact> contacts = new HashMap<>();

  /** When the unanswered pings were sent. One per peer is enough under overload. */
  private final Map<NodeId, Long> inFlight = new HashMap<>();

  private volatile long typicalNanos;
  private CompletableFuture<?> proposal = CompletableFuture.completedFuture(null);

  /** Starts the monitor, unless this member has no store. */
  public SlownessMonitor(
      ActorSystem<?> system,
      ClusterView view,
      NodeRpc rpc,
      MetadataLog log,
      LongSupplier diskNanos) {
    this.view = view;
    this.rpc = rpc;
    this.log = log;
    this.diskNanos = diskNanos;
    uid = Members.uidOf(akka.cluster.Cluster.get(system).selfMember());
    Duration maxLag = system.settings().config().getDuration("ringo.replication.max-replica-lag");
    rule = new SlownessRule(maxLag.toNanos() / THRESHOLD_DIVISOR);
    if (view.self().isPresent()) {
      PermanentActor.start(system, Behaviors.withTimers(this::behavior), NAME, Props.empty());
    }
  }

  /** See {@link SlownessRule#typicalLatency}. Thread-safe. */
  public long typicalNanos() {
    return typicalNanos;
  }

  private Behavior<Object> behavior(TimerScheduler<Object> timers) {
    timers.startTimerWithFixedDelay(Tick.INSTANCE, INTERVAL);
    return Behaviors.receive(
        (context, message) -> {
          if (message instanceof Ping ping) {
            ping.replyTo().tell(new Pong(ping.peer(), ping.sentNanos(), rule.averageLatency()));
          } else if (message instanceof Pong pong) {
            inFlight.remove(pong.peer(), pong.sentNanos());
            contacts.put(pong.peer(), new Contact(pong, System.nanoTime() - pong.sentNanos()));
          } else {
            judge();
            pingPeers(context.getSelf().narrow());
          }
          return Behaviors.same();
        });
  }

  private void pingPeers(ActorRef<Pong> replyTo) {
    NodeId self = view.ownNode().orElseThrow();
    long now = System.nanoTime();
    inFlight.values().removeIf(sent -> now - sent > TIMEOUT.toNanos());
    view.membership().ring().nodes().stream()
        .filter(it -> !it.equals(self))
        .sorted(Comparator.comparing(it -> it.compareTo(self) < 0))
        .limit(MAX_PEERS)
        .filter(peer -> inFlight.putIfAbsent(peer, now) == null)
        .forEach(peer -> rpc.tell(peer, NAME, new Ping(peer, now, replyTo)));
  }

  private void judge() {
    contacts
        .values()
        .removeIf(
            it ->
                System.nanoTime() - it.pong().sentNanos() - it.roundTripNanos()
                    > TIMEOUT.toNanos());
    long disk = diskNanos.getAsLong();
    long roundTrip = contacts.values().stream().mapToLong(Contact::roundTripNanos).min().orElse(0);
    boolean wasSlow = rule.isSlow();
    rule.observe(
        disk + roundTrip, contacts.values().stream().map(it -> it.pong().averageNanos()).toList());
    typicalNanos = rule.typicalLatency();
    if (rule.isSlow() && !wasSlow) {
      LOG.warn(
          "This store is slow: its disk takes {} ms and a round trip {} ms, against {} ms for both on a typical store",
          TimeUnit.NANOSECONDS.toMillis(disk),
          TimeUnit.NANOSECONDS.toMillis(roundTrip),
          TimeUnit.NANOSECONDS.toMillis(typicalNanos));
    } else if (wasSlow && !rule.isSlow()) {
      LOG.info("This store is no longer slow");
    }
    ClusterRecord verdict = new ClusterRecord.MarkSlow(uid, rule.isSlow());
    if (proposal.isDone() && verdict.applyTo(view.image(), 0).isPresent()) {
      proposal = log.propose(verdict, TIMEOUT).toCompletableFuture();
    }
  }
}
