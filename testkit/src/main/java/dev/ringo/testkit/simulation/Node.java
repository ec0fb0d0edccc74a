package dev.ringo.testkit.simulation;

import dev.ringo.replica.memory.Promises;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaLog;
import dev.ringo.ring.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A node with its store and its state. */
final class Node {

  private enum State {
    UP,
    DOWN,
    RETIRED
  }

  private final World world;
  private final int index;
  private final NodeId id;
  private final boolean durable;
  private final Map<Chunk, SimulatedReplica> replicas = new LinkedHashMap<>();

  private Promises promises = new Promises();

  private State state = State.UP;
  private long store = 1;

  /** Whether the node is down and has lost its store. */
  private boolean empty;

  /** The time since which the others have expelled the node, or -1. */
  private long expelledAt = -1;

  private boolean full;

  Node(World world, int index, NodeId id, boolean durable) {
    this.world = world;
    this.index = index;
    this.id = id;
    this.durable = durable;
  }

  int index() {
    return index;
  }

  NodeId id() {
    return id;
  }

  long store() {
    return store;
  }

  /** Returns the replica that answers for a chunk of which the node has no replica. */
  ReplicaId creatableReplica(Chunk chunk) {
    return promises.creatable(chunk.id, id, store);
  }

  boolean isUp() {
    return state == State.UP;
  }

  boolean isRetired() {
    return state == State.RETIRED;
  }

  boolean isDurable() {
    return durable;
  }

  /** Whether the node's store is full. */
  boolean isFull() {
    return full;
  }

  void full(boolean isFull) {
    full = isFull;
  }

  /**
   * Whether this node has a replica of a chunk, with all that it ever persisted, or may still
   * create it. The node may be down.
   */
  boolean has(Chunk chunk, ReplicaId replica) {
    return state != State.RETIRED
        && replica.store() == store
        && !promises.isGone(chunk.id, replica)
        && replicaOf(chunk).log().isOrMayBe(replica);
  }

  /**
   * Returns the reservations and epoch grants for chunks of which the node has no replica, or no
   * longer has one.
   */
  Promises promises() {
    return promises;
  }

  /**
   * Whether the node is a member from the other nodes' point of view. A node that is down may come
   * back with its store.
   */
  boolean isMember() {
    return state != State.RETIRED && !empty && expelledAt < 0;
  }

  boolean isExpelled() {
    return expelledAt >= 0;
  }

  /** Returns the milliseconds since the others expelled the node. */
  long expelledFor() {
    return world.timeline.now() - expelledAt;
  }

  /** Expels the node. The others ignore it until it restarts. */
  void expel() {
    expelledAt = world.timeline.now();
  }

  SimulatedReplica replicaOf(Chunk chunk) {
    return replicas.computeIfAbsent(chunk, missing -> new SimulatedReplica(world, this, chunk));
  }

  /** Removes a replica that is no longer in any of its owner's replica sets. */
  void drop(Chunk chunk, ReplicaLog replica) {
    promises.apply(new Promises.Gone(chunk.id, replica.self(), replica.promised()));
    replicas.put(chunk, new SimulatedReplica(world, this, chunk));
    world.counters.count(Counter.DROPPED_REPLICAS);
    world.trace.log(() -> this + " drops " + replica.self());
  }

  /** Delivers a message to the replica of a chunk in the node's current store. */
  void receive(Chunk chunk, Consumer<SimulatedReplica> message) {
    if (isUp() && !replicaOf(chunk).isUnreadable()) {
      message.accept(replicaOf(chunk));
    }
  }

  /** Whether the node has a replica with a log. */
  boolean holds(Chunk chunk, ReplicaId replica) {
    return replicaOf(chunk).log().exists() && has(chunk, replica);
  }

  /** Delivers a message to one replica only. */
  void receive(ReplicaId addressee, Chunk chunk, Consumer<SimulatedReplica> message) {
    if (holds(chunk, addressee)) {
      receive(chunk, message);
    }
  }

  void crash(boolean loseStore) {
    state = State.DOWN;
    replicas.values().forEach(SimulatedReplica::crash);
    if (loseStore) {
      replicas.clear();
      promises = new Promises();
      empty = true;
      store += world.rules.lossMakesNewStore() ? 1 : 0;
    }
  }

  void restorePromises(List<Promises.Fact> facts) {
    promises = new Promises();
    facts.forEach(promises::apply);
  }

  void restart() {
    if (state == State.DOWN) {
      state = State.UP;
      empty = false;
      expelledAt = -1;
      replicas.values().forEach(SimulatedReplica::restart);
      if (!world.rules.reservationSurvivesRestart()) {
        promises = new Promises();
      }
      for (Chunk chunk : world.chunks) {
        chunk.owners.forEach(this::tellRestarted);
      }
    }
  }

  private void tellRestarted(SimulatedOwner owner) {
    world.timeline.schedule(
        world.random.nextInt(1, 30),
        () -> owner + " hears that " + this + " is back",
        () -> owner.restarted(this));
  }

  void retire() {
    crash(true);
    state = State.RETIRED;
    expelledAt = -1;
  }

  @Override
  public String toString() {
    return "n" + index;
  }
}
