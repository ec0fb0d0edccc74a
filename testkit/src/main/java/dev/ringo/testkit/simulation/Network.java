package dev.ringo.testkit.simulation;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * The network, which delivers messages late, out of order, twice or never, until it is healed.
 * Clients are at {@link #OUTSIDE}.
 */
final class Network {

  static final int OUTSIDE = -1;

  /**
   * The faults of the network until it is healed.
   *
   * @param slowPercent of the messages are late, by up to {@code slowMillis}
   */
  record FaultRates(int lostPercent, int duplicatedPercent, int slowPercent, int slowMillis) {

    static FaultRates draw(SplittableRandom random) {
      return new FaultRates(
          random.nextInt(3) * random.nextInt(1, 10),
          random.nextInt(3) * random.nextInt(1, 10),
          random.nextInt(3) * random.nextInt(1, 8),
          random.nextInt(50, 800));
    }
  }

  private final SplittableRandom random;
  private final FaultRates faultRates;
  private final Timeline timeline;
  private final Counters counters;
  private final boolean[][] partition;

  /**
   * The group of each node. Nodes in different groups stay disconnected even when links are
   * restored.
   */
  private final int[] group;

  private boolean healed;

  Network(
      SplittableRandom random,
      int nodes,
      FaultRates faultRates,
      Timeline timeline,
      Counters counters) {
    this.random = random;
    this.faultRates = faultRates;
    this.timeline = timeline;
    this.counters = counters;
    this.partition = new boolean[nodes][nodes];
    this.group = new int[nodes];
  }

  void send(int from, int to, Supplier<String> description, Runnable deliver) {
    if (from == to) {
      timeline.schedule(random.nextInt(2), description, deliver);
    } else if (isPartitioned(from, to)
        || (!healed && random.nextInt(100) < faultRates.lostPercent())) {
      counters.count(Counter.MESSAGES_LOST);
    } else {
      timeline.schedule(delay(), description, deliver);
      if (!healed && random.nextInt(100) < faultRates.duplicatedPercent()) {
        counters.count(Counter.MESSAGES_DOUBLED);
        timeline.schedule(delay(), () -> description.get() + " (again)", deliver);
      }
    }
  }

  /** Whether messages pass in both directions. */
  boolean areConnected(int one, int other) {
    return !isPartitioned(one, other) && !isPartitioned(other, one);
  }

  private boolean isPartitioned(int from, int to) {
    return from != OUTSIDE && to != OUTSIDE && (partition[from][to] || group[from] != group[to]);
  }

  private int delay() {
    boolean slow = !healed && random.nextInt(100) < faultRates.slowPercent();
    return random.nextInt(1, slow ? faultRates.slowMillis() : 8);
  }

  /** Drops the messages from one node to another from now on. */
  void partition(int from, int to) {
    partition[from][to] = from != to;
  }

  /** Moves a node to a group, the only nodes that it can reach then. Most nodes are in group 0. */
  void group(int node, int number) {
    group[node] = number;
  }

  void restoreLinks() {
    for (int node = 0; node < partition.length; node++) {
      restoreLinks(node);
    }
  }

  /** Restores all links of a node within its group. */
  void restoreLinks(int node) {
    Arrays.fill(partition[node], false);
    for (boolean[] row : partition) {
      row[node] = false;
    }
  }

  /** Restores all links, and ends all faults of the network. */
  void heal() {
    restoreLinks();
    Arrays.fill(group, 0);
    healed = true;
  }
}
