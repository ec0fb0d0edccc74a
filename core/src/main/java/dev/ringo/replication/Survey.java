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
 * The answers that a claimant collects before its claim: whether the chunk exists, its newest list
 * of copies, and the highest epoch. It takes the answers of all members to say that no chunk
 * exists.
 *
 * <p>A survey that may create the chunk carries the claimant's epoch, and a member without a copy
 * that answers it refuses every lower epoch from then on (the promise of Paxos, Lamport 1998). So
 * of two creators, the later one sees the earlier one's chunk, or the earlier one fails.
 *
 * <p>Two parts of a split cluster may each create a table. The two logs of a partition cannot be
 * merged, so the survey chooses a list, and the copies of the other log are not claimed: otherwise
 * the order of the grants would decide each takeover.
 *
 * <p>Pure; one thread at a time.
 */
public final class Survey {

  public record Found(ChunkInfo info, CopiesAt copies, Epoch promised) {}

  /**
   * A member's answer.
   *
   * @param promised the epoch that a member without a copy promised for a creation
   */
  public record Answer(ReplicaId replica, Optional<Found> found, Epoch promised) {}

  private final Set<Object> awaited;
  private final Map<ReplicaId, Answer> answers = new HashMap<>();

  /**
   * Creates a survey of some members.
   *
   * @param members all members of the cluster that can hold copies, as objects of the caller's
   *     choice. A member that returns without its store counts as another one: it knows of no
   *     promise, so its answer belongs to a new survey
   */
  public Survey(Collection<?> members) {
    awaited = new HashSet<>(members);
  }

  public void answered(Object member, Answer answer) {
    awaited.remove(member);
    answers.put(answer.replica(), answer);
  }

  /**
   * Returns the newest list of copies once most of its copies are found, as a claim would fail
   * without them; or once all members have answered, as no newer list can exist then, and the
   * missing copies may be gone.
   */
  public Optional<Found> found() {
    return finds()
        .max((a, b) -> a.copies().compareTo(b.copies()))
        .map(this::orRival)
        .filter(newest -> complete() || listOf(newest).hasMajority(holdersOf(any -> true)));
  }

  /**
   * Prefers a list of another creation of the table if it is longer, as the larger part of the
   * cluster made it, or if the newest list has lost its majority. An earlier list of the same log
   * never qualifies: each majority of it has a copy that stored the next list. The chosen list is
   * the newest after the takeover, so it wins again.
   */
  private Found orRival(Found newest) {
    Comparator<Found> byLength = Comparator.comparingInt(found -> listOf(found).members().size());
    boolean isLost = complete() && !listOf(newest).hasMajority(holdersOf(any -> true));
    return finds()
        .filter(rival -> areApart(rival, newest) && (isLost || byLength.compare(rival, newest) > 0))
        .filter(rival -> isHeldByMajority(listOf(rival)))
        .max(byLength.thenComparing(Found::copies))
        .orElse(newest);
  }

  private boolean isHeldByMajority(Copies list) {
    return list.hasMajority(holdersOf(found -> listOf(found).equals(list)));
  }

  /** Whether two copies of a table have lists without a common member. */
  private static boolean areApart(Found one, Found other) {
    return one.info().isTable()
        && other.info().isTable()
        && Collections.disjoint(listOf(one).members(), listOf(other).members());
  }

  private static Copies listOf(Found found) {
    return found.copies().copies();
  }

  /** Whether no member has a copy, so that the chunk does not exist. */
  public boolean nowhere() {
    return complete() && finds().findAny().isEmpty();
  }

  public boolean complete() {
    return awaited.isEmpty() && !answers.isEmpty();
  }

  private Stream<Found> finds() {
    return answers.values().stream().flatMap(answer -> answer.found().stream());
  }

  /** Returns the highest epoch in all answers. */
  public Epoch highestEpoch() {
    return Stream.concat(
            answers.values().stream().map(Answer::promised), finds().map(Found::promised))
        .max(Epoch::compareTo)
        .orElse(Epoch.NONE);
  }

  /** Returns the replicas that answered: a new chunk's first copies are chosen from them. */
  public Set<ReplicaId> replicas() {
    return Set.copyOf(answers.keySet());
  }

  /**
   * Returns the copies to claim. Omits a table's copies whose lists are apart from the list that is
   * found: they belong to another creation, or were replaced long ago. Their nodes report them.
   */
  public Set<ReplicaId> holders() {
    Optional<Found> chosen = found();
    return holdersOf(copy -> chosen.filter(list -> areApart(copy, list)).isEmpty());
  }

  private Set<ReplicaId> holdersOf(Predicate<Found> isWanted) {
    return answers.values().stream()
        .filter(answer -> answer.found().filter(isWanted).isPresent())
        .map(Answer::replica)
        .collect(Collectors.toUnmodifiableSet());
  }

  public Set<Object> awaited() {
    return Set.copyOf(awaited);
  }
}
