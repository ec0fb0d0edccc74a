package dev.ringo.metadata.log;

import dev.ringo.metadata.image.ClusterImage;
import dev.ringo.metadata.image.StoreLocation;
import dev.ringo.metadata.image.StoreRegistration;
import dev.ringo.metadata.image.StoreRegistration.State;
import dev.ringo.metadata.image.VoterId;
import dev.ringo.metadata.raft.VoterChange;
import dev.ringo.metadata.raft.VoterSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses the voters: five, or three among three or four stores, or else one, spread over zones and
 * then hosts. Absent stores count, and a replacement is added before a voter is removed, so
 * failures never reduce the number.
 *
 * @param running the voter ids that were heard recently
 * @param unused those of them that have never taken part in Raft, and so may be added
 * @param overdue the voters and learners that have been absent for too long
 */
record VoterPlan(
    ClusterImage image,
    VoterSet current,
    VoterId leader,
    Set<VoterId> running,
    Set<VoterId> unused,
    Set<VoterId> overdue) {

  /** Exceeds the number of pairs of voters, so that zones count before hosts. */
  private static final int SHARED_ZONE_COST = 100;

  /**
   * Grows only with running stores, because an absent voter would add to the majority and never
   * vote.
   */
  private int wanted() {
    long present = image.stores().stream().filter(it -> running.contains(it.voter().id())).count();
    // A voter that leaves must not hand the majority to stores that cannot return.
    boolean isAnyLeaving =
        current.voters().stream().anyMatch(it -> running.contains(it) && image.find(it).isEmpty());
    long registered =
        image.stores().stream()
            .filter(it -> !isAnyLeaving || image.mayVote(it.voter().id()))
            .count();
    return votersAmong(Math.min(registered, Math.max(present, current.voters().size())));
  }

  static int votersAmong(long stores) {
    return stores >= 5 ? 5 : stores >= 3 ? 3 : 1;
  }

  Optional<VoterChange> next(Predicate<VoterId> isCaughtUp) {
    if (current.learners().isEmpty()) {
      return surplus()
          .map(voter -> new VoterChange(VoterChange.Kind.REMOVE, voter))
          .or(() -> candidate().map(voter -> new VoterChange(VoterChange.Kind.ADD_LEARNER, voter)));
    }
    VoterId learner = current.learners().get(0);
    return isEligible(learner)
        ? Optional.of(learner)
            .filter(running::contains)
            .filter(isCaughtUp)
            .map(voter -> new VoterChange(VoterChange.Kind.PROMOTE, voter))
        : Optional.of(new VoterChange(VoterChange.Kind.REMOVE, learner));
  }

  /** Returns the voter that should lead, so that it can remove the leader. */
  VoterId successor() {
    return without(current.voters(), leader).stream()
        .filter(running::contains)
        .max(Comparator.comparing(this::isEligible))
        .orElseThrow();
  }

  /** Returns the running voters that should lead instead of a slow or stopping leader. */
  List<VoterId> fitterThanLeader() {
    return current.voters().stream()
        .filter(running::contains)
        .filter(
            it ->
                isIn(State.STOPPING, leader)
                    ? isIn(State.JOINED, it) || isIn(State.SLOW, it)
                    : isIn(State.SLOW, leader) && isIn(State.JOINED, it))
        .toList();
  }

  private boolean isIn(State state, VoterId voter) {
    return image.find(voter).filter(it -> it.state() == state).isPresent();
  }

  private boolean isEligible(VoterId voter) {
    return image.mayVote(voter) && !overdue.contains(voter);
  }

  private Optional<VoterId> surplus() {
    List<VoterId> voters = current.voters();
    if (voters.size() <= wanted()) {
      return Optional.empty();
    }
    return voters.stream()
        .filter(voter -> hasRunningMajority(without(voters, voter)))
        .min(
            Comparator.comparing(this::isEligible)
                .thenComparing(running::contains)
                .thenComparingInt(voter -> cost(without(voters, voter)))
                .thenComparing(leader::equals));
  }

  private boolean hasRunningMajority(List<VoterId> voters) {
    return 2 * voters.stream().filter(running::contains).count() > voters.size();
  }

  /**
   * Returns a store that fills a vacancy, or that spreads the voters better than one of them does.
   */
  private Optional<VoterId> candidate() {
    List<VoterId> staying = current.voters().stream().filter(this::isEligible).toList();
    Stream<VoterId> candidates =
        image.stores().stream()
            .map(it -> it.voter().id())
            .filter(it -> unused.contains(it) && !current.contains(it));
    if (staying.size() < wanted()) {
      return candidates.min(Comparator.comparingInt(it -> cost(with(staying, it))));
    }
    int cost = cost(staying);
    return candidates
        .filter(it -> running.containsAll(current.voters()))
        .filter(
            it -> staying.stream().anyMatch(old -> cost(with(without(staying, old), it)) < cost))
        .findFirst();
  }

  /** Counts the pairs of voters that can fail together. */
  private int cost(List<VoterId> voters) {
    List<StoreLocation> places =
        voters.stream()
            .flatMap(it -> image.find(it).stream())
            .map(StoreRegistration::location)
            .toList();
    int cost = 0;
    for (int i = 0; i < places.size(); i++) {
      for (StoreLocation other : places.subList(0, i)) {
        cost += other.zone().equals(places.get(i).zone()) ? SHARED_ZONE_COST : 0;
        cost += other.host().equals(places.get(i).host()) ? 1 : 0;
      }
    }
    return cost;
  }

  private static List<VoterId> with(List<VoterId> voters, VoterId added) {
    return Stream.concat(voters.stream(), Stream.of(added)).toList();
  }

  private static List<VoterId> without(List<VoterId> voters, VoterId removed) {
    return voters.stream().filter(it -> !it.equals(removed)).toList();
  }
}
