package dev.ringo.membership;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * The stores that vote on the members of the cluster, after a numbered change.
 *
 * @param number of the change; 0 before the first one
 * @param voters empty before the first change
 * @param removed the processes that the last changes removed from the cluster, by their Akka uid,
 *     the latest last
 */
public record Roster(
    @JsonProperty("number") long number,
    @JsonProperty("voters") NavigableSet<StoreId> voters,
    @JsonProperty("removed") List<Long> removed) {

  public static final Roster NONE = new Roster(0, new TreeSet<>(), List.of());

  /** The number of removals to remember: enough for every member to learn of them. */
  private static final int MAX_REMOVED = 1_000;

  public Roster {
    voters = Collections.unmodifiableNavigableSet(new TreeSet<>(voters));
    removed = List.copyOf(removed);
  }

  /** Returns the roster after the next change. */
  Roster after(Change change) {
    List<Long> all = new ArrayList<>(removed);
    all.removeAll(change.removed());
    all.addAll(change.removed());
    return new Roster(
        number + 1,
        change.voters(),
        all.subList(Math.max(0, all.size() - MAX_REMOVED), all.size()));
  }

  /**
   * Whether the votes of some stores decide the next change: more than half of the voters, or half
   * of them, including the one with the lowest id. Any two such sets have a store in common.
   *
   * <p>If all other voters are lost, the votes of the remaining ones are enough too. This is not
   * safe if a store considered lost is still alive; {@link #isNewerThan} then decides which part of
   * the cluster joins the other.
   *
   * @param lost stores whose processes are proven dead, or that an operator has forgotten
   */
  public boolean isDecidedBy(Collection<StoreId> votes, Collection<StoreId> lost) {
    long counted = voters.stream().filter(votes::contains).count();
    return 2 * counted > voters.size()
        || (counted > 0 && 2 * counted == voters.size() && votes.contains(voters.first()))
        || (counted > 0
            && voters.stream().allMatch(one -> votes.contains(one) || lost.contains(one)));
  }

  /**
   * Whether each of two rosters has removed a process that the other has not, so that two parts of
   * the cluster have decided separately. A roster that is merely outdated has no such removal.
   */
  public boolean hasDivergedFrom(Roster other) {
    return hasRemovalUnknownTo(other) && other.hasRemovalUnknownTo(this);
  }

  private boolean hasRemovalUnknownTo(Roster other) {
    // A successor may have dropped the oldest removals.
    int from = Math.max(0, removed.size() - MAX_REMOVED / 2);
    return !Set.copyOf(other.removed).containsAll(removed.subList(from, removed.size()));
  }

  /**
   * Whether this roster replaces another one. Two rosters with the same number and different voters
   * are possible only after a live store was counted as lost: then the larger roster wins.
   */
  public boolean isNewerThan(Roster other) {
    if (number != other.number) {
      return number > other.number;
    } else if (voters.size() != other.voters.size()) {
      return voters.size() > other.voters.size();
    }
    Iterator<StoreId> others = other.voters.iterator();
    for (StoreId voter : voters) {
      int order = voter.compareTo(others.next());
      if (order != 0) {
        return order < 0;
      }
    }
    return false;
  }
}
