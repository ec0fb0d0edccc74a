package dev.ringo.metadata.membership;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The search for the members to keep when some do not reach each other: the best set of members
 * that all reach each other. Pure: from the same members and broken links, every node finds the
 * same set.
 *
 * <p>The best set has the most stores. Ties are decided by the first store, then by the number of
 * other members, then by the first member in which two sets differ.
 *
 * <p>In the worst case the search takes exponential time, so it stops after {@link #MAX_STEPS}. Its
 * result may then not be the best set, but the members do reach each other.
 */
public final class MaxClique {

  /** The search limit: a few hundred milliseconds with a hundred members. */
  static final int MAX_STEPS = 20_000;

  /** A pair of members in which one cannot reach the other. */
  public record BrokenLink<M>(M one, M other) {}

  private final int[] weights;

  /** For each member, the members that it does not reach, or that do not reach it. */
  private final BitSet[] brokenLinks;

  private BitSet best = new BitSet();
  private int bestWeight;
  private int steps;

  private MaxClique(int[] weights, BitSet[] brokenLinks) {
    this.weights = weights;
    this.brokenLinks = brokenLinks;
  }

  /**
   * Finds the best set.
   *
   * @param stores members with replicas, in an order that all members know, such as by address
   * @param others members without replicas, in such an order
   * @param brokenLinks pairs that do not reach each other; pairs with unknown members are ignored
   */
  static <M> Set<M> largest(List<M> stores, List<M> others, Collection<BrokenLink<M>> brokenLinks) {
    List<M> members = new ArrayList<>(stores);
    members.addAll(others);
    Map<M, Integer> indexes = new HashMap<>();
    members.forEach(member -> indexes.put(member, indexes.size()));
    BitSet[] disconnected = new BitSet[members.size()];
    for (int i = 0; i < disconnected.length; i++) {
      disconnected[i] = new BitSet();
    }
    for (BrokenLink<M> link : brokenLinks) {
      Integer one = indexes.get(link.one());
      Integer other = indexes.get(link.other());
      if (one != null && other != null && !one.equals(other)) {
        disconnected[one].set(other);
        disconnected[other].set(one);
      }
    }
    Set<M> largest = new LinkedHashSet<>();
    new MaxClique(weights(stores.size(), others.size()), disconnected)
        .find().stream().forEach(index -> largest.add(members.get(index)));
    return largest;
  }

  /** Weighs a store above the first store's bonus, and that above all other members together. */
  private static int[] weights(int stores, int others) {
    int[] weights = new int[stores + others];
    for (int i = 0; i < weights.length; i++) {
      weights[i] = i >= stores ? 1 : i == 0 ? 3 * (others + 1) : 2 * (others + 1);
    }
    return weights;
  }

  private BitSet find() {
    BitSet greedy = greedy();
    // The search looks only for sets that are at least as good.
    bestWeight = weight(greedy) - 1;
    BitSet all = new BitSet();
    all.set(0, weights.length);
    search(new BitSet(), all);
    return best.isEmpty() ? greedy : best;
  }

  /**
   * Removes the members with the most broken links until none is left, then adds back those that
   * fit.
   */
  private BitSet greedy() {
    BitSet clique = new BitSet();
    clique.set(0, weights.length);
    for (int worst = worst(clique); worst >= 0; worst = worst(clique)) {
      clique.clear(worst);
    }
    for (int i = 0; i < weights.length; i++) {
      if (!brokenLinks[i].intersects(clique)) {
        clique.set(i);
      }
    }
    return clique;
  }

  /** Returns the member that costs the most to keep, or -1 if no broken link is left. */
  private int worst(BitSet clique) {
    int worst = -1;
    int max = Integer.MIN_VALUE;
    for (int i = clique.nextSetBit(0); i >= 0; i = clique.nextSetBit(i + 1)) {
      if (brokenLinks[i].intersects(clique)) {
        int cost = weight(common(brokenLinks[i], clique)) - weights[i];
        if (cost >= max) {
          worst = i;
          max = cost;
        }
      }
    }
    return worst;
  }

  /** Tries all ways to add members of {@code candidates}, which all reach the chosen ones. */
  private void search(BitSet chosen, BitSet candidates) {
    if (++steps > MAX_STEPS || weight(chosen) + upperBound(candidates) <= bestWeight) {
      return;
    }
    int next = candidates.nextSetBit(0);
    while (next >= 0 && !brokenLinks[next].intersects(candidates)) {
      next = candidates.nextSetBit(next + 1);
    }
    if (next < 0) {
      best = (BitSet) chosen.clone();
      best.or(candidates);
      bestWeight = weight(best);
      return;
    }
    BitSet without = (BitSet) candidates.clone();
    without.clear(next);
    BitSet with = (BitSet) without.clone();
    with.andNot(brokenLinks[next]);
    BitSet more = (BitSet) chosen.clone();
    more.set(next);
    search(more, with);
    search(chosen, without);
  }

  /**
   * Returns an upper bound on the weight that can be kept: each broken link excludes one of its two
   * members.
   */
  private int upperBound(BitSet candidates) {
    int max = weight(candidates);
    BitSet single = (BitSet) candidates.clone();
    for (int i = single.nextSetBit(0); i >= 0; i = single.nextSetBit(i + 1)) {
      int other = common(brokenLinks[i], single).nextSetBit(i + 1);
      if (other >= 0) {
        single.clear(other);
        max -= Math.min(weights[i], weights[other]);
      }
    }
    return max;
  }

  private static BitSet common(BitSet some, BitSet others) {
    BitSet common = (BitSet) some.clone();
    common.and(others);
    return common;
  }

  private int weight(BitSet members) {
    return members.stream().map(i -> weights[i]).sum();
  }
}
