package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ringo.format.ExternalValue;
import dev.ringo.entity.AskForNodes.CopiesOn;
import dev.ringo.replication.PutStatus;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.DataTransport;
import dev.ringo.replica.ValueHost;
import dev.ringo.replica.ValueHost.Outcome;
import dev.ringo.replica.ValueNodes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The transfer of a large value to most copies of a domain's newest chunk. The value's entry is put
 * only afterwards, so that later entries in the log need not wait for the value.
 *
 * <pre>
 *   ask the owner for the nodes ──> let each pull the value ──most have it──> wait 1 s ──> end
 * </pre>
 */
public final class ValueTransfer extends AbstractBehavior<ValueTransfer.Command> {

  /** A message to the transfer from itself. */
  public sealed interface Command {}

  private record Located(CopiesOn copies) implements Command {}

  private record Pulled(ValueHost.Pulled pulled) implements Command {}

  private enum Tick implements Command {
    INSTANCE
  }

  /**
   * A value on its way to the copies of a chunk.
   *
   * @param number of the domain's newest known chunk
   * @param holder the node that has the value
   * @param alsoIn another chunk, if the holder has the value for its copy of that chunk
   * @param forPut whether a client waits. Otherwise the transfer ends when most nodes failed once
   */
  public record Task(
      DomainName domain,
      long number,
      ExternalValue value,
      NodeId holder,
      Optional<ChunkId> alsoIn,
      boolean forPut,
      long deadlineNanos) {}

  private static final Duration TICK = Duration.ofMillis(100);

  /** The wait for the remaining copies once most have the value. Lost nodes are not waited for. */
  private static final Duration GRACE = Duration.ofSeconds(1);

  /** The time after which an owner that has not answered is asked again. */
  private static final Duration ASK_OWNER_AGAIN = Duration.ofSeconds(1);

  /** The time after which a copy's node that has not answered is asked again. */
  private static final Duration ASK_NODES_AGAIN = Duration.ofSeconds(2);

  private final Consumer<AskForNodes> owners;
  private final ValueNodes hosts;
  private final Task task;
  private final Consumer<Optional<PutStatus>> end;
  private final ActorRef<CopiesOn> onLocated;
  private final ActorRef<ValueHost.Pulled> onPulled;

  /** The number of the chunk whose copies get the value. */
  private long number;

  /** Other chunks whose copies may have the value, such as earlier targets of this transfer. */
  private final Deque<ChunkId> alsoIn = new ArrayDeque<>();

  /** The nodes of the chunk's copies, those that have the value, and those that failed. */
  private List<NodeId> nodes = List.of();

  private final Set<NodeId> whole = new HashSet<>();
  private final Set<NodeId> without = new HashSet<>();
  private long askAgainNanos = System.nanoTime();

  /** The last time when most copies lacked the value. */
  private long withoutMostNanos = System.nanoTime();

  /** Whether the owner's last answer said that no node has a copy of the domain. */
  private boolean isWithoutCopies;

  private Optional<PutStatus> outcome = Optional.empty();

  private ValueTransfer(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Consumer<AskForNodes> owners,
      ValueNodes hosts,
      Task task,
      Consumer<Optional<PutStatus>> end) {
    super(context);
    this.owners = owners;
    this.hosts = hosts;
    this.task = task;
    this.end = end;
    number = task.number();
    task.alsoIn().ifPresent(alsoIn::add);
    onLocated = context.messageAdapter(CopiesOn.class, Located::new);
    onPulled = context.messageAdapter(ValueHost.Pulled.class, Pulled::new);
    timers.startTimerWithFixedDelay(Tick.INSTANCE, Duration.ZERO, TICK);
  }

  /**
   * Creates the actor that transfers a value, and then stops.
   *
   * @param owners receives the requests to the owners of chunks
   * @param end is called once: with {@code STORED} if most copies have the value, otherwise with
   *     the reason, or with nothing if this actor failed or was stopped
   */
  public static Behavior<Command> create(
      Consumer<AskForNodes> owners,
      ValueNodes hosts,
      Task task,
      Consumer<Optional<PutStatus>> end) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new ValueTransfer(context, timers, owners, hosts, task, end)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Located.class, this::onLocated)
        .onMessage(Pulled.class, this::onPulled)
        .onMessageEquals(Tick.INSTANCE, this::onTick)
        .onSignal(PostStop.class, signal -> onStopped())
        .build();
  }

  private Behavior<Command> onTick() {
    long now = System.nanoTime();
    if (now - task.deadlineNanos() >= 0) {
      return ended(isWithoutCopies ? PutStatus.NO_COPY : PutStatus.UNAVAILABLE);
    }
    if (now - askAgainNanos >= 0) {
      ask();
    }
    return check();
  }

  /** Asks the owner, as the copies may have moved, and all known nodes that lack the value. */
  private void ask() {
    askAgainIn(nodes.isEmpty() ? ASK_OWNER_AGAIN : ASK_NODES_AGAIN);
    owners.accept(new AskForNodes(number, chunk(), onLocated));
    nodes.stream().filter(node -> !whole.contains(node)).forEach(this::ask);
  }

  private void askAgainIn(Duration pause) {
    askAgainNanos = System.nanoTime() + pause.toNanos();
  }

  private ChunkId chunk() {
    return ChunkId.of(number, task.domain());
  }

  private void ask(NodeId node) {
    List<NodeId> sources = new ArrayList<>(nodes);
    sources.add(0, task.holder());
    ValueHost.Pull pull =
        new ValueHost.Pull(
            chunk(), List.copyOf(alsoIn), task.value(), sources, task.forPut(), onPulled);
    hosts
        .hostOn(node)
        .ifPresent(host -> DataTransport.get(getContext().getSystem()).tell(host, pull));
  }

  private Behavior<Command> onLocated(Located message) {
    CopiesOn copies = message.copies();
    if (copies.refused().isPresent()) {
      return refused(copies.refused().get());
    } else if (copies.request() != number) {
      return this;
    } else if (copies.chunks() > number + 1) {
      moveTo(copies.chunks() - 1);
      return this;
    }
    List<NodeId> before = nodes;
    nodes = copies.nodes();
    nodes.stream().filter(node -> !before.contains(node)).forEach(this::ask);
    return check();
  }

  private Behavior<Command> refused(PutStatus why) {
    if (why == PutStatus.NO_SUCH_DOMAIN || why == PutStatus.BUSY) {
      return ended(why);
    }
    // The owner may be about to serve, or to create the next chunk.
    isWithoutCopies = why == PutStatus.NO_COPY;
    askAgainIn(TICK);
    return this;
  }

  /** Continues with a later chunk, as the earlier one is full. */
  private void moveTo(long last) {
    if (!nodes.isEmpty()) {
      alsoIn.addFirst(chunk());
    }
    if (alsoIn.size() > ValueHost.MOST_CHUNKS) {
      alsoIn.removeLast();
    }
    number = last;
    nodes = List.of();
    whole.clear();
    without.clear();
    ask();
  }

  private Behavior<Command> onPulled(Pulled message) {
    ValueHost.Pulled pulled = message.pulled();
    if (!pulled.chunk().equals(chunk())) {
      return this;
    } else if (pulled.outcome() == Outcome.WHOLE) {
      whole.add(pulled.node());
      without.remove(pulled.node());
    } else if (pulled.outcome() == Outcome.NO_ROOM || !task.forPut()) {
      without.add(pulled.node());
    }
    return check();
  }

  private Behavior<Command> check() {
    long now = System.nanoTime();
    if (nodes.stream().filter(whole::contains).count() > nodes.size() / 2) {
      boolean allHave =
          nodes.stream().allMatch(node -> whole.contains(node) || hosts.hostOn(node).isEmpty());
      boolean isOver = allHave || !task.forPut() || now - withoutMostNanos > GRACE.toNanos();
      return isOver ? ended(PutStatus.STORED) : this;
    }
    withoutMostNanos = now;
    long failed = nodes.stream().filter(without::contains).count();
    return failed > 0 && nodes.size() - failed <= nodes.size() / 2 ? ended(PutStatus.FULL) : this;
  }

  private Behavior<Command> ended(PutStatus status) {
    outcome = Optional.of(status);
    return Behaviors.stopped();
  }

  /** Reports the outcome, also after a failure of this actor: a client may wait for it. */
  private Behavior<Command> onStopped() {
    end.accept(outcome);
    return this;
  }
}
