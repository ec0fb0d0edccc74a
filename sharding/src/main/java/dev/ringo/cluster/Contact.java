package dev.ringo.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ringo.extension.LastingActor;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.ControlMessage;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The contact of this node with the others, so that a node that is cut off does not treat the
 * others as lost. Nodes are pinged only while callers ask, so the first answer may be false.
 */
public final class Contact implements Extension {

  private static final ExtensionId<Contact> ID = new OnePerSystem<>(Contact::new);

  private static final String NAME = "ringo-contact";
  private static final Duration ASK_EVERY = Duration.ofMillis(100);
  private static final Duration ASK_FOR = Duration.ofSeconds(2);

  private sealed interface Command permits Ping, Pong, Tick {}

  /** {@code sentNanos} is by the clock of the sender. */
  record Ping(long sentNanos, ActorRef<Pong> replyTo) implements Command, ControlMessage {}

  record Pong(NodeId node, long sentNanos) implements Command, ControlMessage {}

  private enum Tick implements Command {
    INSTANCE
  }

  private final ClusterView view;
  private final Map<NodeId, Long> heard = new ConcurrentHashMap<>();

  /** The time when a caller last asked. */
  private volatile long wantedNanos = System.nanoTime() - ASK_FOR.toNanos();

  private volatile boolean asks;

  private final ActorRef<Command> asker;

  private Contact(ActorSystem<?> system) {
    view = ClusterView.get(system);
    asker = LastingActor.start(system, asker(), NAME, Props.empty());
  }

  public static Contact get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  private Behavior<Command> asker() {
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
    heard.merge(pong.node(), pong.sentNanos(), (one, other) -> one - other > 0 ? one : other);
    return Behaviors.same();
  }

  private Behavior<Command> onTick(ActorContext<Command> context, TimerScheduler<Command> timers) {
    long now = System.nanoTime();
    asks = now - wantedNanos < ASK_FOR.toNanos();
    if (asks) {
      timers.startSingleTimer(Tick.INSTANCE, ASK_EVERY);
      Set<NodeId> members = view.membership().addresses().keySet();
      heard.keySet().retainAll(members);
      Ping ping = new Ping(now, context.getSelf().narrow());
      members.forEach(node -> view.tell(node, NAME, ping));
    }
    return Behaviors.same();
  }

  /** Whether a node answered a ping that was sent no longer ago than this. */
  public boolean with(NodeId node, Duration ago) {
    wantedNanos = System.nanoTime();
    if (!asks) {
      asks = true;
      asker.tell(Tick.INSTANCE);
    }
    Long sent = heard.get(node);
    return sent != null && wantedNanos - sent <= ago.toNanos();
  }

  /** Whether all nodes with copies answered such a ping. */
  public boolean withAll(Duration ago) {
    return view.membership().addresses().keySet().stream()
        .map(node -> with(node, ago))
        .reduce(true, Boolean::logicalAnd);
  }

  /** Whether most nodes with copies, counting this one, answered such a ping. */
  public boolean withMajority(Duration ago) {
    Set<NodeId> members = view.membership().addresses().keySet();
    long answered = members.stream().filter(node -> with(node, ago)).count();
    return 2 * answered > members.size();
  }

  /** Waits until most nodes with copies answer, or completes with false. */
  public CompletionStage<Boolean> reachMajority(Duration timeout) {
    boolean answers = withMajority(ASK_FOR);
    return answers || timeout.isNegative()
        ? CompletableFuture.completedFuture(answers)
        : view.after(ASK_EVERY, () -> reachMajority(timeout.minus(ASK_EVERY)));
  }
}
