package dev.ringo.testkit.simulation;

import dev.ringo.replication.Batch;
import dev.ringo.replication.ChildProtocol.ChildId;
import dev.ringo.replication.CommittedPrefix;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.OwnedLog;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.Ownership.Phase;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.PutStatus;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaSet;
import dev.ringo.replication.Replicators;
import dev.ringo.replication.Takeover.Claimable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The owner of a chunk, like the sharded entity in production. It surveys the nodes, claims the
 * chunk and serves it, until a replica refuses it or it stops.
 */
final class SimulatedOwner extends Replicators {

  private static final int TICK_MILLIS = 40;
  private static final int TICKS_UNTIL_SERVING = 40;
  private static final int MAX_INPUTS = 1_000;

  /** Number of ticks without a commit after which the owner stops, to make way for another one. */
  private static final int TICKS_UNTIL_STALLED = 100;

  private final World world;
  private final Chunk chunk;
  private final Node node;
  private final String name;

  private final SimulatedSurvey claimant;
  private final Deque<Runnable> inputs = new ArrayDeque<>();
  private final List<SimulatedChild> children = new ArrayList<>();

  private long childrenStarted;
  private boolean isProcessing;
  private boolean stopped;
  private int ticks;

  /** Ticks since the last commit, or since no request waited for one. */
  private int ticksWithoutCommit;

  private Ownership ownership;
  private SimulatedService service;
  private Optional<OwnedLog> published = Optional.empty();
  private SimulatedPlacement placement;
  private SimulatedSuccessor successor;

  private SimulatedOwner(World world, Chunk chunk, Node node, boolean mayCreate) {
    this.world = world;
    this.chunk = chunk;
    this.node = node;
    this.name = node + "'s owner " + chunk.info.number() + "." + world.timeline.now();
    this.claimant = new SimulatedSurvey(world, chunk, this, mayCreate);
  }

  static void start(World world, Chunk chunk, Node node, boolean mayCreate) {
    if (chunk.isSuccessor() && !chunk.isClaimed) {
      // Nobody but the previous chunk's owner knows of it.
      return;
    }
    SimulatedOwner owner =
        new SimulatedOwner(world, chunk, node, mayCreate && !chunk.isSuccessor());
    chunk.owners.add(owner);
    world.trace.log(() -> owner.name + " starts, may create: " + mayCreate);
    owner.claimant.tick();
    owner.scheduleTick();
  }

  /** Returns a chunk's owner on a node. A new one is idle until it is asked to create the chunk. */
  static SimulatedOwner on(World world, Chunk chunk, Node node) {
    for (SimulatedOwner running : chunk.owners) {
      if (running.node.equals(node)) {
        return running;
      }
    }
    SimulatedOwner owner = new SimulatedOwner(world, chunk, node, false);
    chunk.owners.add(owner);
    owner.scheduleTick();
    return owner;
  }

  SimulatedSurvey claimant() {
    return claimant;
  }

  void stop(String reason) {
    if (!stopped) {
      stopped = true;
      chunk.owners.remove(this);
      world.trace.log(() -> name + " stops: " + reason);
    }
  }

  /** Handles an input after the earlier ones. The effects of an input are further inputs. */
  void input(Runnable input) {
    inputs.addLast(input);
    Violation.unless(inputs.size() < MAX_INPUTS, "an owner's mailbox is bounded");
    if (isProcessing) {
      return;
    }
    isProcessing = true;
    while (!inputs.isEmpty() && !stopped) {
      inputs.removeFirst().run();
    }
    isProcessing = false;
  }

  private void scheduleTick() {
    world.timeline.schedule(
        TICK_MILLIS,
        () -> name + " ticks",
        () -> {
          if (!stopped) {
            input(this::tick);
            scheduleTick();
          }
        });
  }

  private void tick() {
    ticks++;
    if (service == null && ticks > TICKS_UNTIL_SERVING) {
      stop("not serving in time");
    } else if (ownership == null) {
      claimant.tick();
    } else if (claimant.claimsAgain(ownership)) {
      abandonClaim();
    } else {
      if (!isIdle()) {
        placement.tick();
      }
      ownership.committedPrefix().ifPresent(this::continueInNextChunk);
      if (service != null) {
        service.tick();
        ticksWithoutCommit = ownership.uncommittedBytes() > 0 ? ticksWithoutCommit + 1 : 0;
      }
    }
    if (ticksWithoutCommit > TICKS_UNTIL_STALLED) {
      stop("nothing is committed");
    }
  }

  /**
   * Whether the owner is idle, and its replicas are settled. It then stops checking its replicas.
   */
  private boolean isIdle() {
    return service != null && service.isIdle() && placement.isSettled();
  }

  private void continueInNextChunk(CommittedPrefix prefix) {
    chunk.wasSuspended = true;
    Node holder = world.nodeOf(prefix.holder());
    if (holder.holds(chunk, prefix.holder())) {
      chunk.ledger.checkPrefix(holder.replicaOf(chunk).log().log(), prefix.upTo());
    }
    successor.advance();
  }

  SimulatedSuccessor successor() {
    return successor;
  }

  /** Abandons the claim, as most replicas are gone. Another survey may continue without them. */
  private void abandonClaim() {
    world.trace.log(() -> name + " finds most replicas gone");
    stopChildren();
    ownership = null;
    ticks = 0;
  }

  /** Claims the chunk with the result of the survey. */
  void own(Claimable claim) {
    world.trace.log(() -> name + " claims " + claim);
    boolean isCreation = claim.replicaSet().position().equals(new LogPosition(claim.epoch(), 0));
    chunk.isClaimed = true;
    if (isCreation) {
      Violation.unless(
          !chunk.isSuccessor()
              || chunk.previous().ledger.isSealed()
              || chunk.previous().wasSuspended,
          "a chunk is created only after the one before it is sealed or suspended");
      world.counters.count(Counter.CREATIONS);
    }
    ownership = world.rules.ownership(claim.epoch(), chunk.info, claim.replicaSet(), this);
    successor = new SimulatedSuccessor(world, chunk, this);
    placement = new SimulatedPlacement(world, chunk, this);
    ownership.start(claim.others(), claim.mayForce());
    placement.tick();
  }

  @Override
  protected Link startChild(Claim claim) {
    ChildId id = new ChildId(claim.epoch(), claim.replica(), ++childrenStarted);
    SimulatedChild child = new SimulatedChild(world, chunk, this, id, claim);
    children.add(child);
    return child.start();
  }

  void removeChild(SimulatedChild child) {
    children.remove(child);
  }

  void failRandomChild() {
    if (!children.isEmpty()) {
      world.pick(children).fail();
    }
  }

  boolean isStopped() {
    return stopped;
  }

  @Override
  public void drop(ReplicaId replica) {
    EpochRuns log = ownership.log();
    Epoch epoch = epoch();
    world.ask(node, replica, chunk, () -> "drop " + epoch, stored -> stored.drop(epoch, log));
  }

  /** Drops a replica that is no longer in any replica set. */
  void reconcile(ReplicaId replica, Epoch promised, LogPosition forced) {
    if (isServing() && ownership.mayDrop(replica, promised, forced)) {
      drop(replica);
    }
  }

  /**
   * Sends entries to this owner, and its reply back.
   *
   * @param from the node that sends them, or {@link Network#OUTSIDE}
   */
  void put(int from, Supplier<String> description, byte[] entries, Consumer<PutStatus> reply) {
    Consumer<PutStatus> answer =
        status ->
            world.network.send(
                node.index(),
                from,
                () -> this + " answers the put of " + description.get() + ": " + status,
                () -> reply.accept(status));
    world.network.send(
        from,
        node.index(),
        () -> "put " + description.get() + " to " + this,
        () -> input(() -> serve(serving -> serving.put(entries, answer))));
  }

  /** Sends a node's reply to this owner. */
  void answer(Node from, Object answer, Runnable input) {
    world.network.send(
        from.index(),
        node.index(),
        () -> from + " answers " + this + ": " + answer,
        () -> input(input));
  }

  /** Reads entries from a replica between two indexes, up to about a number of bytes. */
  void read(ReplicaId holder, long from, long to, int bytes, Consumer<List<Batch>> then) {
    world.ask(
        node,
        holder,
        chunk,
        () -> "entries " + from + " to " + to,
        stored -> {
          List<Batch> batches = stored.read(from, to, bytes);
          answer(stored.node(), batches, () -> then.accept(batches));
        });
  }

  /** Handles a request, or ignores it if the owner does not serve. */
  void serve(Consumer<SimulatedService> request) {
    if (service != null) {
      request.accept(service);
    }
  }

  @Override
  public void offer(Batch batch) {
    chunk.ledger.written(batch, ownership.replicas());
    if (world.hasLongPartitions && ownership.replicaSetAt().forced().epoch().equals(epoch())) {
      chunk.ledger.recovered();
    }
    super.offer(batch);
  }

  @Override
  public void onServing() {
    world.trace.log(() -> name + " serves in " + epoch() + " with " + replicas());
    world.counters.count(Counter.TAKEOVERS);
    chunk.ledger.serving(this, ownership.log());
    service = new SimulatedService(world, chunk, this);
    if (ownership.replicaSetAt().forced().equals(ownership.replicaSetAt().position())) {
      world.counters.count(Counter.FORCED_RECOVERIES);
    }
    input(service::tick);
  }

  @Override
  public void publish(OwnedLog log) {
    published = Optional.of(log);
  }

  @Override
  public void committed(long committed, long byAll) {
    ticksWithoutCommit = 0;
    chunk.ledger.committed(ownership.log(), committed);
    super.committed(committed, byAll);
    if (service != null) {
      input(() -> service.committed(committed));
    }
  }

  @Override
  public void onConfirmed(long round) {
    if (service != null) {
      input(() -> service.confirmed(round));
    }
  }

  @Override
  public void onLost(Epoch by) {
    stop("lost to " + by);
    if (!world.isHealed() && node.isUp() && world.chance(30)) {
      start(world, chunk, node, claimant.mayCreate());
    }
  }

  /** Notifies the replicators of a node's replicas that the node has restarted. */
  void restarted(Node restartedNode) {
    children.forEach(child -> child.onNodeRestarted(restartedNode));
  }

  /** Returns null until the survey is complete. */
  @Override
  protected Ownership ownership() {
    return ownership;
  }

  /** Returns the part of the log that readers may see. */
  Optional<OwnedLog> published() {
    return published;
  }

  Node node() {
    return node;
  }

  Epoch epoch() {
    return ownership.epoch();
  }

  /** Returns the replica set, or empty before the claim. */
  Optional<ReplicaSet> replicas() {
    return Optional.ofNullable(ownership).map(Ownership::replicas);
  }

  boolean isServing() {
    return service != null && ownership.phase() == Phase.SERVING;
  }

  /**
   * Whether the owner currently excuses a replica on one of these nodes. An idle owner does not
   * check its replicas.
   */
  boolean excuses(Predicate<Node> nodes) {
    return ownership != null
        && !isIdle()
        && ownership.required().stream()
            .anyMatch(replica -> ownership.isExcused(replica) && nodes.test(world.nodeOf(replica)));
  }

  @Override
  public String toString() {
    return name;
  }
}
