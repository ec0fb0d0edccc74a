package dev.ringo.replication;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The owner's view of a chunk's copies: which are fed, how far each has come, and which count. An
 * index or a round is settled when enough copies have reached it: a majority of the list in force,
 * and every other copy of the list that is not excused.
 *
 * <p>Pure; one thread at a time. Open to be extended only so that a test can break a rule and see
 * the simulation find it.
 */
public class Quorum {

  /** Another copy, whose log equals the owner's up to {@code upTo}. */
  public record Source(ReplicaId copy, long upTo) {}

  /** Copies that have a feed: those of all lists that may count, and the learners. */
  final Set<ReplicaId> fed = new TreeSet<>();

  /** Copies that are fed but have no vote yet. */
  final Set<ReplicaId> learners = new TreeSet<>();

  /** Learners that commits wait for, so that they can catch up while writes go on. */
  final Set<ReplicaId> awaited = new TreeSet<>();

  final Set<ReplicaId> gone = new TreeSet<>();

  /** The index up to which the log was committed when a learner began. */
  private final Map<ReplicaId, Long> begun = new TreeMap<>();

  /** The index up to which each copy has persisted the owner's log. */
  private final Map<ReplicaId, Long> matched = new TreeMap<>();

  private final Set<ReplicaId> full = new TreeSet<>();

  /** The number of sources that each copy was given, so that it gets a different one each time. */
  private final Map<ReplicaId, Integer> sourcesNamed = new TreeMap<>();

  private Set<ReplicaId> outOfReach = Set.of();
  private Set<ReplicaId> excused = Set.of();
  private CopiesAt inForce;
  private List<ReplicaId> required;

  /**
   * Creates the quorum of a list of copies.
   *
   * @param newest the newest list known
   */
  public Quorum(CopiesAt newest) {
    begin(newest);
  }

  /** Puts the first list of an ownership into force. */
  final void begin(CopiesAt list) {
    inForce = list;
    required = list.copies().members();
  }

  /**
   * Puts the next list into force. A removed copy must still store entries until the list is
   * committed. Otherwise, if the network is cut during a removal, the removed copy and the others
   * could go on without each other.
   */
  final void propose(CopiesAt list) {
    List<ReplicaId> all = new ArrayList<>(list.copies().members());
    inForce.copies().members().stream().filter(copy -> !all.contains(copy)).forEach(all::add);
    inForce = list;
    required = all;
    learners.removeAll(list.copies().members());
    awaited.retainAll(learners);
  }

  final void committed(long index) {
    if (inForce.position().index() <= index) {
      required = inForce.copies().members();
    }
  }

  final CopiesAt inForce() {
    return inForce;
  }

  public final List<ReplicaId> required() {
    return required;
  }

  final boolean isWanted(ReplicaId copy) {
    return required.contains(copy) || learners.contains(copy);
  }

  /** Returns the copies that are still fed, although they neither count nor learn. */
  final List<ReplicaId> unwanted() {
    List<ReplicaId> unwanted = new ArrayList<>(fed);
    unwanted.removeIf(this::isWanted);
    return unwanted;
  }

  /** Adds a copy as a learner, which is going to be fed. */
  final void addLearner(ReplicaId copy, long committed) {
    learners.add(copy);
    begun.put(copy, committed);
  }

  /** See {@link Ownership#liveUpTo}. */
  final long liveUpTo(ReplicaId copy) {
    return begun.getOrDefault(copy, 0L);
  }

  final void close(ReplicaId copy) {
    fed.remove(copy);
    awaited.remove(copy);
    begun.remove(copy);
    matched.remove(copy);
    full.remove(copy);
    sourcesNamed.remove(copy);
  }

  /** Records what a copy has persisted. Returns whether the copy became full, or got room. */
  final boolean matched(ReplicaId copy, long index, boolean isFull) {
    matched.put(copy, index);
    return isFull ? full.add(copy) : full.remove(copy);
  }

  /** Returns the index up to which a copy is known to have persisted the owner's log. */
  public final long matchOf(ReplicaId copy) {
    return matched.getOrDefault(copy, 0L);
  }

  /** Returns the other replicas that have the entry at an index. */
  final List<Source> sources(ReplicaId replica, long index) {
    return matched.entrySet().stream()
        .filter(other -> !other.getKey().equals(replica) && other.getValue() >= index)
        .map(other -> new Source(other.getKey(), other.getValue()))
        .toList();
  }

  /** See {@link Ownership#source}. */
  final Optional<Source> source(ReplicaId copy, long from) {
    List<Source> sources = sources(copy, from);
    return sources.isEmpty()
        ? Optional.empty()
        : Optional.of(
            sources.get(Math.floorMod(sourcesNamed.merge(copy, 1, Integer::sum), sources.size())));
  }

  /**
   * Returns the copies that must all confirm an epoch before a read of a domain: nothing is
   * committed without them.
   */
  final Copies confirming() {
    List<ReplicaId> counting = new ArrayList<>(required);
    counting.removeIf(this::mayLack);
    Copies list = inForce.copies();
    if (counting.equals(list.members())) {
      return list;
    }
    return list.hasMajority(Set.copyOf(counting)) ? new Copies(counting) : new Copies(required);
  }

  /** Whether no copy is full, or the others that can be reached are a majority. */
  final boolean hasRoom() {
    Copies list = inForce.copies();
    return Collections.disjoint(full, list.members())
        || list.members().stream().filter(this::takesEntries).count() >= list.majority();
  }

  private boolean takesEntries(ReplicaId copy) {
    return !full.contains(copy) && !outOfReach.contains(copy) && !gone.contains(copy);
  }

  /** See {@link Ownership#isNeeded}. */
  final boolean isNeeded(ReplicaId copy) {
    Copies list = inForce.copies();
    long ahead =
        list.members().stream()
            .filter(other -> takesEntries(other) && matchOf(other) > matchOf(copy))
            .count();
    return list.contains(copy) && takesEntries(copy) && ahead < list.majority();
  }

  /** Whether some copies hold an entry, and are a majority only together with the full ones. */
  final boolean waitsForRoom(long index) {
    Copies list = inForce.copies();
    List<ReplicaId> inStep = list.members().stream().filter(this::isInStep).toList();
    long holders = inStep.stream().filter(copy -> matchOf(copy) >= index).count();
    long withFull =
        inStep.stream().filter(copy -> matchOf(copy) >= index || full.contains(copy)).count();
    return holders > 0 && holders < list.majority() && withFull >= list.majority();
  }

  final boolean isStranded(Copies list) {
    return list.members().stream().filter(copy -> !gone.contains(copy)).count() < list.majority();
  }

  /** See {@link Ownership#excuse}. */
  final Set<ReplicaId> excuse(
      Set<ReplicaId> away, Set<ReplicaId> slow, Predicate<ReplicaId> mayBeLeftOut) {
    outOfReach = Set.copyOf(away);
    Copies list = inForce.copies();
    long inStep =
        list.members().stream().filter(c -> !away.contains(c) && !slow.contains(c)).count();
    Set<ReplicaId> out = new TreeSet<>(away);
    if (inStep >= list.majority()) {
      out.addAll(slow);
    }
    out.removeIf(mayBeLeftOut.negate());
    excused = Set.copyOf(out);
    return excused;
  }

  /** Whether entries are committed without a copy: it is excused, lost or full. */
  public final boolean isExcused(ReplicaId copy) {
    return excused.contains(copy) || gone.contains(copy) || full.contains(copy);
  }

  /** Whether a copy counts for a majority: it is reachable, not excused and not lost. */
  final boolean isInStep(ReplicaId copy) {
    return !outOfReach.contains(copy) && !excused.contains(copy) && !gone.contains(copy);
  }

  /**
   * Returns the number that enough copies have reached. An unreachable copy does not count for the
   * majority, whatever it answered before: it may be lost.
   */
  final long settled(ToLongFunction<ReplicaId> reached) {
    long byAll =
        Copies.lowest(required, copy -> mayLack(copy) ? Long.MAX_VALUE : reached.applyAsLong(copy));
    long byMajority =
        reachedByMajority(inForce.copies(), copy -> isInStep(copy) ? reached.applyAsLong(copy) : 0);
    return Math.min(byAll, byMajority);
  }

  /** Whether an entry may be committed without a copy. */
  protected boolean mayLack(ReplicaId copy) {
    return isExcused(copy);
  }

  /** Returns the highest number that a majority of the list has reached. Learners have no vote. */
  protected long reachedByMajority(Copies list, ToLongFunction<ReplicaId> reached) {
    return list.reachedByMajority(reached);
  }
}
