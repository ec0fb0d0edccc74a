package dev.ringo.cluster;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.extension.PermanentActor;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.ControlMessage;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time according to a majority of the nodes. Entry timestamps, value expiry and lock expiry use
 * it, so that one skewed clock does no harm. Thread-safe.
 */
public final class ClusterClock implements Extension {

  private static final ExtensionId<ClusterClock> ID = new OnePerSystem<>(ClusterClock::new);

  private static final Logger LOG = LoggerFactory.getLogger(ClusterClock.class);

  private static final String NAME = "ringo-clock";

  /** Interval between membership checks. */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Poll interval until the first replies arrive. */
  private static final Duration STARTUP_INTERVAL = Duration.ofMillis(50);

  /** The time after which the same nodes are asked again. */
  private static final Duration READING_TTL = Duration.ofSeconds(30);

  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(2);

  private enum Step {
    CHECK,
    PAUSE
  }

  /** A request for the time of a node. */
  record GetTime(ActorRef<NodeTime> replyTo) implements ControlMessage {}

  /**
   * A node's wall-clock time.
   *
   * @param millis milliseconds since the epoch
   */
  record NodeTime(long millis) implements ControlMessage {}

  /**
   * The clocks of a majority of the nodes, as they were when this object was created.
   *
   * @param nodes all nodes that were asked
   * @param clocks the number of nodes that replied
   * @param localTime the local clock at that time
   * @param age the time elapsed until the replies arrived
   */
  record Reading(Set<NodeId> nodes, int clocks, ClockSpan span, Instant localTime, Duration age) {

    boolean isOf(Set<NodeId> others) {
      return nodes.equals(others);
    }

    /** Whether this machine was not suspended, and its clock was not set, since the reading. */
    boolean isValid(Instant now, Duration sinceStart) {
      long difference = Duration.between(localTime, now.minus(sinceStart)).toMillis();
      return Math.abs(difference) < ClockSpan.TOLERANCE.toMillis();
    }

    /** Returns the local time, corrected if a majority of the nodes disagrees. */
    Instant correct(Instant now, Duration sinceStart) {
      ClockSpan allowed = span.plus(sinceStart);
      if (isValid(now, sinceStart)) {
        return allowed.correct(now);
      }
      // After a suspend, the clock is legitimately ahead of the reading. A clock behind it is
      // wrong.
      return now.isBefore(allowed.earliest()) ? allowed.earliest() : now;
    }
  }

  private final ClusterView view;
  private final long startNanos = System.nanoTime();
  private volatile Optional<Reading> last = Optional.empty();
  private boolean isSkewed;

  private ClusterClock(ActorSystem<?> system) {
    view = ClusterView.get(system);
    PermanentActor.start(system, Behaviors.withTimers(this::run), NAME, Props.empty());
  }

  public static ClusterClock get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Returns the local time, corrected if a majority of the nodes disagrees. */
  public Instant now() {
    return correct(Instant.now());
  }

  private Instant correct(Instant localTime) {
    return last.map(reading -> reading.correct(localTime, age())).orElse(localTime);
  }

  /**
   * Returns the time that a majority of the nodes' clocks has reached. Empty for a few seconds
   * after a membership change, and longer if no majority responds.
   */
  public Optional<Instant> reached() {
    return reading()
        .filter(reading -> reading.isOf(nodes()))
        .map(reading -> reading.span().plus(age()).earliest());
  }

  /**
   * Waits for {@link #reached()}, up to the limit, and no longer than a new reading takes. Never
   * fails.
   */
  public CompletionStage<Optional<Instant>> awaitReached(Duration limit) {
    return reachedBefore(age().plus(Collections.min(List.of(limit, PAUSE.plus(REPLY_TIMEOUT)))));
  }

  private CompletionStage<Optional<Instant>> reachedBefore(Duration lastAge) {
    Optional<Instant> reached = reached();
    return reached.isPresent() || age().plus(STARTUP_INTERVAL).compareTo(lastAge) > 0
        ? CompletableFuture.completedFuture(reached)
        : view.after(STARTUP_INTERVAL, () -> reachedBefore(lastAge));
  }

  /**
   * Returns the last reading, unless this machine was suspended or its clock was set since then.
   */
  private Optional<Reading> reading() {
    return last.filter(reading -> reading.isValid(Instant.now(), age()));
  }

  private Duration age() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  private Set<NodeId> nodes() {
    return view.membership().addresses().keySet();
  }

  private boolean isDue() {
    return reading()
        .filter(reading -> reading.isOf(nodes()))
        .filter(reading -> age().minus(reading.age()).compareTo(READING_TTL) < 0)
        .isEmpty();
  }

  private Behavior<Object> run(TimerScheduler<Object> timers) {
    timers.startSingleTimer(Step.CHECK, Duration.ZERO);
    return Behaviors.receive(
        (context, message) -> {
          if (message instanceof GetTime ask) {
            ask.replyTo().tell(new NodeTime(System.currentTimeMillis()));
          } else if (message == Step.CHECK && isDue()) {
            context.pipeToSelf(read(nodes()), (done, failure) -> Step.PAUSE);
          } else {
            timers.startSingleTimer(Step.CHECK, last.isEmpty() ? STARTUP_INTERVAL : PAUSE);
          }
          return Behaviors.same();
        });
  }

  private CompletionStage<Void> read(Set<NodeId> nodes) {
    Queue<Instant> clocks = new ConcurrentLinkedQueue<>();
    return CompletableFuture.allOf(
            nodes.stream()
                .map(
                    node ->
                        view.<GetTime, NodeTime>ask(node, NAME, GetTime::new, REPLY_TIMEOUT)
                            .thenAccept(
                                reply -> {
                                  reply.map(this::atStart).ifPresent(clocks::add);
                                  // Other nodes may not answer.
                                  learn(nodes, clocks);
                                })
                            .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .thenRun(this::warn);
  }

  private Instant atStart(NodeTime time) {
    return Instant.ofEpochMilli(time.millis()).minus(age());
  }

  private synchronized void learn(Set<NodeId> nodes, Collection<Instant> clocks) {
    List<Instant> read = List.copyOf(clocks);
    Duration age = age();
    ClockSpan.of(read, nodes.size())
        .map(span -> new Reading(nodes, read.size(), span, Instant.now().minus(age), age))
        // A reading of fewer clocks than before is more exposed to a skewed clock.
        .filter(
            fresh ->
                reading().filter(old -> old.isOf(nodes) && old.clocks() > fresh.clocks()).isEmpty())
        .ifPresent(fresh -> last = Optional.of(fresh));
  }

  private void warn() {
    Instant localTime = Instant.now();
    Instant correct = correct(localTime);
    if (isSkewed == localTime.equals(correct)) {
      isSkewed = !isSkewed;
      if (isSkewed) {
        LOG.warn(
            "Clock skew: the local time is {}; using {}, the time of a majority of the nodes",
            localTime,
            correct);
      } else {
        LOG.info("The local clock is in sync again");
      }
    }
  }
}
