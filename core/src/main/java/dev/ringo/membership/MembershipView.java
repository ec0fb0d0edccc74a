package dev.ringo.membership;

import dev.ringo.membership.MaxClique.BrokenLink;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The cluster as one member sees it, and the resulting membership change. Other members may see it
 * differently: the votes decide.
 *
 * @param members processes that are in the cluster and not downed
 * @param brokenLinks pairs of processes in which one cannot reach the other
 * @param dead processes that are proven dead
 * @param awaited voters without a process in the cluster that may still come back
 */
public record MembershipView(
    List<Participant> members,
    Collection<BrokenLink<Long>> brokenLinks,
    Set<Long> dead,
    Set<StoreId> awaited) {

  /**
   * A process in the cluster.
   *
   * @param uid of its actor system
   * @param voter empty for a member without replicas
   */
  public record Participant(long uid, Optional<StoreId> voter, Stage stage) {

    private boolean shouldVote(Roster roster) {
      return switch (stage) {
        case JOINING -> voter.filter(roster.voters()::contains).isPresent();
        case UP -> voter.isPresent();
        case LEAVING -> false;
      };
    }
  }

  /** The stage of a process between joining and leaving the cluster. */
  public enum Stage {
    /** Votes only if its store voted before, in another process. */
    JOINING,
    UP,
    LEAVING
  }

  private static final Comparator<Participant> ORDER =
      Comparator.comparing(
              (Participant one) -> one.voter().orElse(null),
              Comparator.nullsLast(Comparator.naturalOrder()))
          .thenComparingLong(Participant::uid);

  /**
   * Returns the change that brings the roster in line with this view: it keeps the largest set of
   * live members that all reach each other.
   *
   * @param self the process that asks; the result is empty if the change would remove it
   */
  public Optional<Change> desiredChange(Roster roster, long self) {
    List<Participant> live =
        members.stream()
            .filter(one -> !roster.removed().contains(one.uid()) && !dead.contains(one.uid()))
            .sorted(ORDER)
            .toList();
    Set<Long> survivors = survivors(live);
    if (!survivors.contains(self)) {
      return Optional.empty();
    }
    Set<Long> removed = new HashSet<>();
    TreeSet<StoreId> voters = new TreeSet<>(awaited);
    voters.retainAll(roster.voters());
    for (Participant member : members) {
      if (survivors.contains(member.uid())) {
        if (member.shouldVote(roster)) {
          voters.add(member.voter().orElseThrow());
        }
      } else if (!roster.removed().contains(member.uid())) {
        removed.add(member.uid());
      }
    }
    return removed.isEmpty() && voters.equals(roster.voters())
        ? Optional.empty()
        : Optional.of(new Change(voters, removed));
  }

  private Set<Long> survivors(List<Participant> live) {
    List<Long> stores = new ArrayList<>();
    List<Long> others = new ArrayList<>();
    live.forEach(one -> (one.voter().isPresent() ? stores : others).add(one.uid()));
    return MaxClique.largest(stores, others, brokenLinks);
  }
}
