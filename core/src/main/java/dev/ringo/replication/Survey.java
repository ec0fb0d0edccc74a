package dev.ringo.replication;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The replies that a claimant collects before its claim: whether the chunk exists, its newest
 * replica set, and the highest epoch. Concluding that the chunk does not exist requires replies
 * from all members.
 *
 * <p>A survey that may create the chunk carries the claimant's epoch, and a member without a
 * replica that answers it refuses every lower epoch from then on (the promise of Paxos, Lamport
 * 1998). So of two creators, the later one sees the earlier one's chunk, or the earlier one fails.
 *
 * <p>A creation that was interrupted may have left empty replicas on nodes that were absent when it
 * was repeated. So the survey chooses a replica set, and the replicas of the other log are not
 * claimed: otherwise the order of the grants would decide each takeover.
 *
 * <p>Pure; not thread-safe.
 */
public final class Survey {

  public record Found(ChunkInfo info, ReplicaSetAt replicaSet, Epoch promised) {}

  /**
   * A member's reply.
   *
   * @param promised the epoch that a member without a replica reserved for a creation
   */
  public record Answer(ReplicaId replica, Optional<Found> found, Epoch promised) {}

  private final Set<Object> awaited;
  private final Map<ReplicaId, Answer> answers = new HashMap<>();

  /**
   * Creates a survey of some members.
   *
   * @param members all members of the cluster that can hold replicas, as objects of the caller's
   *     choice. A member that returns without its store counts as another one: it knows of no
   *     reservation, so its reply belongs to a new survey
   */
  public Survey(Collection<?> members) {

    this.awaited = new HashSet<>(members);
  }

  public void onReply(Object member, Answer answer) {
    awaited.remove(member);
    answers.put(answer.replica(), answer);
  }

  /**
   * Returns the newest replica set once most of its replicas are found, as a claim would fail
   * without them; or once all members have answered, as no newer set can exist then, and the
   * missing replicas may be gone.
   */
  public Optional<Found> found() {
    return allFound()
        .max((a, b) -> a.replicaSet().compareTo(b.replicaSet()))
        .map(this::skipLeftover)
        .filter(newest -> isComplete() || hasMajority(newest));
  }

  private boolean hasMajority(Found found) {
    return replicaSetOf(found).hasMajority(holdersOf(any -> true));
  }

  /**
   * Prefers another creation of a table if the newest set has no majority. An earlier set of the
   * same log never qualifies: each majority of it has a replica that stored the next set.
   */
  private Found skipLeftover(Found newest) {
    if (!newest.info().isTable() || !isComplete() || hasMajority(newest)) {
      return newest;
    }
    return allFound()
        .filter(other -> areDisjoint(other, newest))
        .filter(other -> other.replicaSet().forced().equals(newest.replicaSet().forced()))
        .filter(other -> isHeldByMajority(replicaSetOf(other)))
        .max(Comparator.comparing(Found::replicaSet))
        .orElse(newest);
  }

  private boolean isHeldByMajority(ReplicaSet members) {
    return members.hasMajority(holdersOf(found -> replicaSetOf(found).equals(members)));
  }

  private static boolean areDisjoint(Found one, Found other) {
    return Collections.disjoint(replicaSetOf(one).members(), replicaSetOf(other).members());
  }

  private static ReplicaSet replicaSetOf(Found found) {
    return found.replicaSet().replicas();
  }

  /** Whether no member has a replica, so that the chunk does not exist. */
  public boolean isNotFound() {
    return isComplete() && allFound().findAny().isEmpty();
  }

  public boolean isComplete() {
    return awaited.isEmpty() && !answers.isEmpty();
  }

  private Stream<Found> allFound() {
    return answers.values().stream().flatMap(answer -> answer.found().stream());
  }

  /** Returns the highest epoch in all replies. */
  public Epoch highestEpoch() {
    return Stream.concat(
            answers.values().stream().map(Answer::promised), allFound().map(Found::promised))
        .max(Epoch::compareTo)
        .orElse(Epoch.NONE);
  }

  /** Returns the replicas that answered: a new chunk's first replicas are chosen from them. */
  public Set<ReplicaId> replicas() {
    return Set.copyOf(answers.keySet());
  }

  /**
   * Returns the replicas to claim. Omits those whose replica sets are disjoint from the chosen one:
   * they belong to another creation, or were replaced long ago. Their nodes report them. A domain's
   * chunk without a majority claims them too, as they may be all that is left.
   */
  public Set<ReplicaId> holders() {
    Optional<Found> chosen = found().filter(it -> it.info().isTable() || hasMajority(it));
    return holdersOf(replica -> chosen.filter(members -> areDisjoint(replica, members)).isEmpty());
  }

  private Set<ReplicaId> holdersOf(Predicate<Found> filter) {
    return answers.values().stream()
        .filter(answer -> answer.found().filter(filter).isPresent())
        .map(Answer::replica)
        .collect(Collectors.toUnmodifiableSet());
  }

  public Set<Object> awaited() {
    return Set.copyOf(awaited);
  }
}
