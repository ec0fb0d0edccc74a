package dev.ringo.replica;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.Props;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.Routers;
import dev.ringo.format.CodecTag;
import dev.ringo.format.ExternalValue;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.DataMessage;
import dev.ringo.rpc.DataTransport;
import dev.ringo.storage.blob.UnusedValueCleaner;
import dev.ringo.storage.blob.ValueFiles;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that serves a node's large values, block by block, and pulls values for its copies from
 * other nodes. Readers set the pace, as they ask for each block.
 */
public final class ValueHost extends AbstractBehavior<ValueHost.Command> {

  /** The name of the actor, the same on every node. */
  public static final String NAME = "ringo-values";

  public sealed interface Command
      permits ReadBlock, Pull, PullEnded, Check, CheckEnded, Mended, Tick, CleaningEnded {}

  /**
   * Asks for some bytes of a value, a block at most.
   *
   * @param alsoIn other chunks of the domain whose copies may have the value
   */
  public record ReadBlock(
      ChunkId chunk,
      List<ChunkId> alsoIn,
      String name,
      long from,
      int length,
      long request,
      ActorRef<BlockRead> replyTo)
      implements Command, DataMessage {}

  /**
   * The bytes, not checked; none if the node does not have them. If {@code partial}, they are from
   * an incomplete file, where wrong bytes are no damage.
   */
  public record BlockRead(long request, byte[] bytes, boolean partial) implements DataMessage {}

  /**
   * Asks the node to get a value for its copy of a chunk. Answered when it has the value, or not.
   *
   * @param alsoIn other chunks of the domain, {@link #MOST_CHUNKS} at most, whose copies may have
   *     the value
   * @param from nodes that may have it, to be asked before all others
   * @param forPut whether a client's put waits for it
   */
  public record Pull(
      ChunkId chunk,
      List<ChunkId> alsoIn,
      ExternalValue value,
      List<NodeId> from,
      boolean forPut,
      ActorRef<Pulled> replyTo)
      implements Command, DataMessage {}

  /** Asks the node to check a value of its own copy, and to mend it from other nodes. */
  public record Check(ChunkId chunk, ExternalValue value, ActorRef<Checked> replyTo)
      implements Command, DataMessage {}

  public enum State {
    /** The value has no damage, or is erased. */
    @CodecTag(0)
    INTACT,
    @CodecTag(1)
    MENDED,
    /** The value is damaged or missing, and could not be pulled from another node. */
    @CodecTag(2)
    DAMAGED,
    /** The value was not checked, as too many checks are under way. */
    @CodecTag(3)
    BUSY
  }

  public record Checked(ChunkId chunk, String name, State state) implements DataMessage {}

  /** The result of a check; empty if the value cannot be read. */
  private record CheckEnded(Check check, Optional<Boolean> isIntact) implements Command {}

  private record Mended(Pulled pulled) implements Command {}

  public enum Outcome {
    /** The node has the value, complete, checked and on the disk. */
    @CodecTag(0)
    WHOLE,
    /** No other node could give the value. */
    @CodecTag(1)
    NOT_FOUND,
    /** This node could not write the value. */
    @CodecTag(2)
    NO_ROOM
  }

  public record Pulled(NodeId node, ChunkId chunk, String name, Outcome outcome)
      implements DataMessage {}

  record PullEnded(ChunkId chunk, String name, Outcome outcome) implements Command {}

  private enum Tick implements Command {
    INSTANCE
  }

  private enum CleaningEnded implements Command {
    INSTANCE
  }

  private static final Logger LOG = LoggerFactory.getLogger(ValueHost.class);
  static final DispatcherSelector DISK = DispatcherSelector.fromConfig("ringo.value.dispatcher");

  /** Largest number of other chunks that a {@link Pull} names. */
  public static final int MOST_CHUNKS = 8;

  /** Runs each pull on its own thread, as it waits for other nodes, which may wait for this one. */
  private static final Executor PULLING =
      Executors.newCachedThreadPool(new DefaultThreadFactory("ringo-pull", true));

  private static final int READERS = 4;
  private static final int MOST_ASKERS = 100;
  private static final int MOST_CHECKS = 100;

  /** A value that is being checked, with the actors that asked for the check. */
  private record Checking(Check check, Set<ActorRef<Checked>> askers) {}

  private final DataTransport transport;
  private final NodeId self;
  private final ValueFiles files;
  private final ValueNodes nodes;
  private final UnusedValueCleaner leftovers;
  private final ActorRef<ReadBlock> readers;
  private final ActorRef<Check> checker;
  private final PullQueue pulls;

  private final Map<PullQueue.Key, Checking> checking = new HashMap<>();

  private final ActorRef<Pulled> onMended;

  private ValueHost(
      ActorContext<Command> context,
      NodeId self,
      ValueFiles files,
      ValueNodes nodes,
      int pullsAtOnce,
      UnusedValueCleaner leftovers) {
    super(context);
    this.transport = DataTransport.get(context.getSystem());
    this.self = self;
    this.files = files;
    this.nodes = nodes;
    this.pulls = new PullQueue(pullsAtOnce);
    this.leftovers = leftovers;
    readers =
        context.spawn(
            Routers.pool(
                    READERS,
                    Behaviors.<ReadBlock>supervise(Behaviors.receiveMessage(this::read))
                        .onFailure(SupervisorStrategy.resume()))
                .withRouteeProps(DISK),
            "readers");
    onMended = context.messageAdapter(Pulled.class, Mended::new);
    ActorRef<Command> host = context.getSelf();
    checker =
        context.spawn(
            Behaviors.<Check>supervise(
                    Behaviors.receiveMessage(check -> ValueHost.check(files, check, host)))
                .onFailure(SupervisorStrategy.resume()),
            "checker",
            DISK);
    context.getSelf().tell(Tick.INSTANCE);
  }

  /** Creates the host of a node's values, which has to be started with {@link #props}. */
  public static Behavior<Command> create(
      NodeId self,
      ValueFiles files,
      ValueNodes nodes,
      int pullsAtOnce,
      UnusedValueCleaner leftovers) {
    Behavior<Command> behavior =
        Behaviors.setup(
            context -> new ValueHost(context, self, files, nodes, pullsAtOnce, leftovers));
    return Behaviors.supervise(behavior).onFailure(SupervisorStrategy.resume());
  }

  public static Props props() {
    return DISK;
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(ReadBlock.class, this::onReadBlock)
        .onMessage(Pull.class, this::onPull)
        .onMessage(PullEnded.class, this::onPullEnded)
        .onMessage(Check.class, this::onCheck)
        .onMessage(CheckEnded.class, this::onCheckEnded)
        .onMessage(Mended.class, this::onMended)
        .onMessageEquals(Tick.INSTANCE, this::onTick)
        .onMessageEquals(CleaningEnded.INSTANCE, this::onCleaningEnded)
        .build();
  }

  private Behavior<Command> onReadBlock(ReadBlock ask) {
    readers.tell(ask);
    return this;
  }

  private Behavior<ReadBlock> read(ReadBlock ask) {
    BlockRead answer = new BlockRead(ask.request(), new byte[0], false);
    try {
      ValueFiles.Block block =
          files.readBlock(ask.chunk(), ask.alsoIn(), ask.name(), ask.from(), ask.length());
      answer = new BlockRead(ask.request(), block.bytes(), block.partial());
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn("{} of {} cannot be read: {}", ask.name(), ask.chunk(), e.toString());
    }
    transport.tellBulk(ask.replyTo(), answer);
    return Behaviors.same();
  }

  private Behavior<Command> onPull(Pull pull) {
    Optional<PullQueue.Wanted> same = pulls.find(pull.chunk(), pull.value().name());
    if (same.isEmpty() && holds(pull)) {
      pull.replyTo().tell(pulled(pull, Outcome.WHOLE));
      return this;
    } else if (!pulls.add(pull)) {
      pull.replyTo().tell(pulled(pull, Outcome.NOT_FOUND));
    }
    same.map(value -> value.running).ifPresent(running -> running.startWith(pull.from()));
    startPulls();
    return this;
  }

  private Pulled pulled(Pull pull, Outcome outcome) {
    return new Pulled(self, pull.chunk(), pull.value().name(), outcome);
  }

  private boolean holds(Pull pull) {
    try {
      return files.holds(pull.chunk(), pull.value());
    } catch (UncheckedIOException e) {
      LOG.warn("could not check whether {} exists: {}", pull.value().name(), e.toString());
      return false;
    }
  }

  private void startPulls() {
    pulls
        .next()
        .ifPresent(
            next -> {
              Pull pull = next.pull;
              next.running = new ValuePull(getContext().getSystem(), files, nodes, pull);
              getContext()
                  .pipeToSelf(
                      CompletableFuture.supplyAsync(next.running::run, PULLING),
                      (outcome, failure) ->
                          new PullEnded(pull.chunk(), pull.value().name(), outcome));
              startPulls();
            });
  }

  private Behavior<Command> onPullEnded(PullEnded ended) {
    Optional<PullQueue.Wanted> done = pulls.ended(ended.chunk(), ended.name());
    if (done.isPresent()) {
      Pulled answer = pulled(done.get().pull, ended.outcome());
      done.get().askers.forEach(asker -> transport.tell(asker, answer));
      startPulls();
    }
    return this;
  }

  /** Checks each value only once at a time, and limits the number of checks under way. */
  private Behavior<Command> onCheck(Check check) {
    PullQueue.Key key = new PullQueue.Key(check.chunk(), check.value().name());
    Checking same = checking.get(key);
    if (same != null && same.askers().size() < MOST_ASKERS) {
      same.askers().add(check.replyTo());
    } else if (same == null && checking.size() < MOST_CHECKS) {
      checking.put(key, new Checking(check, new LinkedHashSet<>(Set.of(check.replyTo()))));
      checker.tell(check);
    } else {
      check.replyTo().tell(new Checked(check.chunk(), check.value().name(), State.BUSY));
    }
    return this;
  }

  private static Behavior<Check> check(ValueFiles files, Check check, ActorRef<Command> host) {
    Optional<Boolean> isIntact = Optional.empty();
    try {
      isIntact = Optional.of(files.isIntact(check.chunk(), check.value()));
    } catch (IOException | RuntimeException e) {
      LOG.warn("{} of {} cannot be read: {}", check.value(), check.chunk(), e.toString());
    }
    host.tell(new CheckEnded(check, isIntact));
    return Behaviors.same();
  }

  private Behavior<Command> onCheckEnded(CheckEnded ended) {
    Check check = ended.check();
    if (ended.isIntact().orElse(false) || files.isErased(check.chunk(), check.value().name())) {
      checked(check, State.INTACT);
      return this;
    } else if (ended.isIntact().isEmpty()) {
      checked(check, State.DAMAGED);
      return this;
    }
    try {
      if (pulls.find(check.chunk(), check.value().name()).isEmpty()) {
        LOG.error("{} of {} is damaged or missing", check.value(), check.chunk());
        files.setAside(check.chunk(), check.value());
      }
    } catch (IOException e) {
      LOG.warn("{} of {} cannot be repaired: {}", check.value(), check.chunk(), e.toString());
      checked(check, State.DAMAGED);
      return this;
    }
    return onPull(new Pull(check.chunk(), List.of(), check.value(), List.of(), false, onMended));
  }

  private Behavior<Command> onMended(Mended mended) {
    Checking under =
        checking.get(new PullQueue.Key(mended.pulled().chunk(), mended.pulled().name()));
    if (under != null) {
      Check check = under.check();
      boolean isWhole = mended.pulled().outcome() == Outcome.WHOLE;
      if (isWhole) {
        LOG.info("{} of {} was repaired", check.value(), check.chunk());
      }
      checked(check, isWhole ? State.MENDED : State.DAMAGED);
      if (files.isErased(check.chunk(), check.value().name())) {
        files.delete(check.chunk(), check.value().name());
      }
    }
    return this;
  }

  private void checked(Check check, State state) {
    Checking done = checking.remove(new PullQueue.Key(check.chunk(), check.value().name()));
    Checked answer = new Checked(check.chunk(), check.value().name(), state);
    done.askers().forEach(asker -> asker.tell(answer));
  }

  /** Starts a cleaning, unless one is under way. */
  private Behavior<Command> onTick() {
    getContext()
        .pipeToSelf(
            CompletableFuture.runAsync(
                () -> leftovers.clean(files, Instant.now()),
                getContext().getSystem().dispatchers().lookup(DISK)),
            (done, failure) -> CleaningEnded.INSTANCE);
    return this;
  }

  private Behavior<Command> onCleaningEnded() {
    getContext().scheduleOnce(leftovers.pause(), getContext().getSelf(), Tick.INSTANCE);
    return this;
  }
}
