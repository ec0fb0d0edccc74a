package dev.ringo.testkit.simulation;

import dev.ringo.membership.MembershipVote;
import dev.ringo.membership.MembershipVote.Message;
import dev.ringo.membership.MembershipVote.Outgoing;
import dev.ringo.membership.MembershipVote.State;
import dev.ringo.membership.Roster;
import dev.ringo.membership.StoreId;
import dev.ringo.ring.NodeId;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * A simulated cluster. Its links break, and its nodes crash, pause and notice each other's absence,
 * in any order and at any time.
 *
 * <p>Checked after every step: a change of the members has the same outcome on all nodes. At the
 * end, all links work, and all nodes have to form one cluster.
 *
 * <p>In half of the worlds, nodes lose their memory in a crash, and network partitions may refuse
 * connections, so that live processes look dead. There, survivors continue without a majority, and
 * only the end is checked.
 */
final class MembershipWorld {

  /** A function that creates the voting rule of a store from its persisted state. */
  interface Rule extends BiFunction<StoreId, State, MembershipVote> {}

  private static final int MAX_NODES = 7;
  private static final int FAULTY_MILLIS = 3_000;
  private static final int MAX_FAULT_MILLIS = 150;

  /** Proposers wait a while for the others, so that most events are arrivals of messages. */
  private static final int MAX_IDLE_MILLIS = 150;

  private static final int HEALING_MILLIS = 200_000;

  final SplittableRandom random;
  private final Rule rule;
  final Trace trace;
  private final Timeline timeline;
  private final Network network;
  private final int nodes;

  /** Whether a node never mistakes a live process or an intact store for a lost one. */
  final boolean isStrict;

  private final BitSet paused = new BitSet();
  private final ClusterProcess[] running;
  private final State[] stores;
  private final StoreId[] voters;
  private final Map<Long, ClusterProcess> processes = new HashMap<>();
  private final Map<Long, Roster> decided = new HashMap<>();
  private long lastStore;
  private boolean isHealed;

  private MembershipWorld(long seed, Rule rule, Trace trace) {
    this.random = new SplittableRandom(seed);
    this.rule = rule;
    this.trace = trace;
    this.timeline = new Timeline(trace);
    this.nodes = random.nextInt(2, MAX_NODES + 1);
    this.isStrict = random.nextBoolean();
    Network.FaultRates faultRates = Network.FaultRates.draw(random);
    this.network = new Network(random, nodes, faultRates, timeline, new Counters());
    this.running = new ClusterProcess[nodes];
    this.stores = new State[nodes];
    this.voters = new StoreId[nodes];
  }

  /**
   * Runs a world.
   *
   * @return the violation, or empty if there was none
   */
  static Optional<String> run(long seed, Rule rule, Trace trace) {
    return new MembershipWorld(seed, rule, trace).run();
  }

  private Optional<String> run() {
    try {
      begin();
      long end = timeline.now() + FAULTY_MILLIS;
      scheduleFault();
      while (timeline.now() < end) {
        timeline.step();
      }
      heal();
      awaitOneCluster();
      return Optional.empty();
    } catch (Violation e) {
      return Optional.of(e.getMessage());
    }
  }

  private void begin() {
    for (int node = 0; node < nodes; node++) {
      loseStore(node);
      start(node);
      scheduleWork(node);
    }
    running[0].bootstrap(Set.of());
    awaitOneCluster();
  }

  private void loseStore(int node) {
    stores[node] = State.NEW;
    voters[node] = new StoreId(NodeId.parse(String.format("%032x", node + 1)), ++lastStore);
  }

  private void start(int node) {
    StoreId voter = voters[node];
    long uid = processes.size() + 1L;
    MembershipVote vote = rule.apply(voter, stores[node]);
    running[node] = new ClusterProcess(this, node, uid, voter, vote);
    processes.put(uid, running[node]);
  }

  private void scheduleWork(int node) {
    timeline.schedule(
        random.nextInt(1, MAX_IDLE_MILLIS),
        () -> node + " runs its periodic task",
        () -> {
          if (running[node] != null && !paused.get(node)) {
            running[node].work(Optional.ofNullable(running[random.nextInt(nodes)]));
          }
          scheduleWork(node);
        });
  }

  private void awaitOneCluster() {
    long latest = timeline.now() + HEALING_MILLIS;
    while (!isOneCluster()) {
      Violation.unless(timeline.now() < latest, "the nodes become one cluster", (Object[]) running);
      timeline.step();
    }
  }

  private boolean isOneCluster() {
    Roster roster = running[0].roster();
    return roster.voters().equals(Set.of(voters))
        && Arrays.stream(running)
            .allMatch(one -> one.members().size() == nodes && one.roster().equals(roster));
  }

  private void scheduleFault() {
    timeline.schedule(
        random.nextInt(1, MAX_FAULT_MILLIS),
        () -> "fate",
        () -> {
          if (!isHealed) {
            injectFault(random.nextInt(nodes));
            scheduleFault();
          }
        });
  }

  private void injectFault(int node) {
    switch (random.nextInt(6)) {
      case 0 -> {
        int other = random.nextInt(nodes);
        network.partition(node, other);
        trace.log(() -> "%d can no longer reach %d".formatted(node, other));
      }
      case 1 -> {
        // The links of a network partition break node by node. Other nodes of this side may follow,
        // or not.
        int side = random.nextInt(1 << nodes) | 1 << node;
        for (int other = 0; other < nodes; other++) {
          if ((side >> other & 1) == 0) {
            network.partition(node, other);
          }
        }
        trace.log(
            () ->
                "%d is partitioned from all but %s".formatted(node, Integer.toBinaryString(side)));
      }
      case 2 -> {
        network.restoreLinks(node);
        trace.log(() -> "the links of %d work".formatted(node));
      }
      case 3 -> {
        paused.flip(node);
        trace.log(() -> (paused.get(node) ? "%d is paused" : "%d resumes").formatted(node));
      }
      default -> crashOrStart(node);
    }
  }

  private void crashOrStart(int node) {
    trace.log(() -> node + (running[node] == null ? " starts" : " crashes"));
    if (running[node] == null) {
      start(node);
    } else {
      running[node] = null;
      paused.clear(node);
      if (!isStrict && random.nextBoolean()) {
        loseStore(node);
      }
    }
  }

  private void heal() {
    trace.log(() -> "all faults are healed");
    isHealed = true;
    network.heal();
    paused.clear();
    for (int node = 0; node < nodes; node++) {
      if (running[node] == null) {
        start(node);
      }
    }
  }

  List<ClusterProcess> processes(Collection<Long> uids) {
    return uids.stream().map(processes::get).toList();
  }

  /** Returns the processes that a process reaches, including itself. */
  List<ClusterProcess> reachedBy(ClusterProcess process) {
    return Stream.of(running)
        .filter(one -> one != null && (one == process || areConnected(process, one)))
        .toList();
  }

  boolean areConnected(ClusterProcess one, ClusterProcess other) {
    return isRunning(one)
        && isRunning(other)
        && network.areConnected(one.node(), other.node())
        && !paused.get(one.node())
        && !paused.get(other.node());
  }

  boolean isRunning(ClusterProcess process) {
    return running[process.node()] == process;
  }

  /** Returns the stores that lost their contents. */
  Set<StoreId> lostStores() {
    Set<StoreId> lost = new HashSet<>();
    processes.values().forEach(one -> lost.add(one.voter()));
    lost.removeAll(List.of(voters));
    return lost;
  }

  void send(ClusterProcess from, List<Outgoing> messages) {
    for (Outgoing sent : messages) {
      int to = List.of(voters).indexOf(sent.to());
      if (to >= 0) {
        network.send(
            from.node(), to, () -> from.node() + " to " + to, () -> deliver(to, sent.message()));
      }
    }
  }

  private void deliver(int to, Message message) {
    if (running[to] != null && !paused.get(to)) {
      running[to].receive(message);
    }
  }

  /** Stores the state of a process. Checks that all processes learn the same rosters. */
  void store(ClusterProcess process, State state) {
    stores[process.node()] = state;
    Roster roster = state.roster();
    Roster known = decided.putIfAbsent(roster.number(), roster);
    Violation.unless(
        !isStrict || known == null || known.equals(roster),
        "a change of the members has one outcome",
        known,
        roster);
  }

  /** Restarts a process that was removed from the cluster. Its store stays. */
  void restart(ClusterProcess process) {
    if (isRunning(process)) {
      start(process.node());
      trace.log(() -> "%d was removed".formatted(process.node()));
    }
  }
}
