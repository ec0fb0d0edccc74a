package dev.ringo.metadata.view;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ringo.extension.PermanentActor;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.ControlMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks this node's connectivity to the others, so that an isolated node does not treat them as
 * lost. Nodes are pinged only on demand, so the first call may return false.
 */
public final class Connectivity {

  private static final String NAME = "ringo-connectivity";
  private static final Duration PING_INTERVAL = Duration.ofMillis(100);
  private static final Duration PING_WINDOW = Duration.ofSeconds(2);

  /** The time after which a ping counts as lost. Until then, its node gets no other. */
  private static final Duration PING_TIMEOUT = Duration.ofSeconds(1);

  private sealed interface Command permits Ping, Pong, Tick {}

  /** {@code sentNanos} is on the sender's clock. */
  record Ping(long sentNanos, ActorRef<Pong> replyTo) implements Command, ControlMessage {}

  record Pong(NodeId node, long sentNanos) implements Command, ControlMessage {}

  private enum Tick implements Command {
    INSTANCE
  }

  private final ClusterView view;
  private final NodeRpc rpc;
  private final Map<NodeId, Long> lastAckedPing = new ConcurrentHashMap<>();

  private final Map<NodeId, Long> inFlight = new HashMap<>();

  /** The time when a caller last asked. */
  private volatile long lastQueryNanos = System.nanoTime() - PING_WINDOW.toNanos();

  private volatile boolean isPinging;

  private final ActorRef<Command> pinger;

  public Connectivity(ActorSystem<?> system, ClusterView view, NodeRpc rpc) {
    this.view = view;
    this.rpc = rpc;
    pinger = PermanentActor.start(system, pinger(), NAME, Props.empty());
  }

  private Behavior<Command> pinger() {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  return Behaviors.receive(Command.class)
                      .onMessage(Ping.class, this::onPing)
                      .onMessage(Pong.class, this::onPong)
                      .onMessage(Tick.class, tick -> onTick(context, timers))
                      .build();
                }));
  }

  private Behavior<Command> onPing(Ping ping) {
    view.self().ifPresent(self -> ping.replyTo().tell(new Pong(self.id(), ping.sentNanos())));
    return Behaviors.same();
  }

  private Behavior<Command> onPong(Pong pong) {
    inFlight.remove(pong.node(), pong.sentNanos());
    lastAckedPing.merge(
        pong.node(), pong.sentNanos(), (one, other) -> one - other > 0 ? one : other);
    return Behaviors.same();
  }

  private Behavior<Command> onTick(ActorContext<Command> context, TimerScheduler<Command> timers) {
    long now = System.nanoTime();
    isPinging = now - lastQueryNanos < PING_WINDOW.toNanos();
    if (isPinging) {
      timers.startSingleTimer(Tick.INSTANCE, PING_INTERVAL);
      Set<NodeId> members = view.membership().addresses().keySet();
      lastAckedPing.keySet().retainAll(members);
      Ping ping = new Ping(now, context.getSelf().narrow());
      inFlight.values().removeIf(sent -> now - sent > PING_TIMEOUT.toNanos());
      members.stream()
          .filter(node -> inFlight.putIfAbsent(node, now) == null)
          .forEach(node -> rpc.tell(node, NAME, ping));
    }
    return Behaviors.same();
  }

  /** Whether a node has replied to a ping sent within the given time. */
  public boolean reaches(NodeId node, Duration maxAge) {
    lastQueryNanos = System.nanoTime();
    if (!isPinging) {
      isPinging = true;
      pinger.tell(Tick.INSTANCE);
    }
    Long sent = lastAckedPing.get(node);
    return sent != null && lastQueryNanos - sent <= maxAge.toNanos();
  }

  /** Whether all storage nodes have replied to a ping sent within the given time. */
  public boolean reachesAll(Duration maxAge) {
    return view.membership().addresses().keySet().stream()
        .map(node -> reaches(node, maxAge))
        .reduce(true, Boolean::logicalAnd);
  }

  /**
   * Whether a majority of the storage nodes, including this one, has replied to a ping sent within
   * the given time.
   */
  private boolean reachesMajority(Duration maxAge) {
    Set<NodeId> members = view.membership().addresses().keySet();
    long responsive = members.stream().filter(node -> reaches(node, maxAge)).count();
    return 2 * responsive > members.size();
  }

  /** Waits until a majority of the storage nodes responds; false on timeout. */
  public CompletionStage<Boolean> awaitMajority(Duration timeout) {
    boolean hasMajority = reachesMajority(PING_WINDOW);
    return hasMajority || timeout.isNegative()
        ? CompletableFuture.completedFuture(hasMajority)
        : rpc.after(PING_INTERVAL, () -> awaitMajority(timeout.minus(PING_INTERVAL)));
  }
}
