package dev.ringo.replication;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The owner's view of a chunk's replicas: which are tracked, the progress of each, and which count.
 * An index or a round is settled when enough replicas have reached it: a majority of the current
 * replica set, and every other replica of the set that is not excused.
 *
 * <p>Pure; not thread-safe. Non-final only so that tests can inject a bug and check that the
 * simulation finds it.
 */
public class Quorum {

  /** Another replica, whose log equals the owner's up to {@code upTo}. */
  public record Source(ReplicaId replica, long upTo) {}

  /**
   * Replicas that have a replicator: the members of all replica sets that may count, and the
   * learners.
   */
  final Set<ReplicaId> tracked = new TreeSet<>();

  /** Replicas that receive the log but do not vote yet. */
  final Set<ReplicaId> learners = new TreeSet<>();

  /** Learners that commits wait for, so that they can catch up while writes continue. */
  final Set<ReplicaId> awaited = new TreeSet<>();

  final Set<ReplicaId> gone = new TreeSet<>();

  /** The index up to which the log was committed when a learner began. */
  private final Map<ReplicaId, Long> learnerStart = new TreeMap<>();

  /** The index up to which each replica has persisted the owner's log. */
  private final Map<ReplicaId, Long> matched = new TreeMap<>();

  /** What the full replicas still have room for. */
  private final Map<ReplicaId, Capacity> full = new TreeMap<>();

  /**
   * The number of sources that each replica was given, so that it gets a different one each time.
   */
  private final Map<ReplicaId, Integer> sourceRotation = new TreeMap<>();

  private Set<ReplicaId> unreachable = Set.of();
  private Set<ReplicaId> excused = Set.of();
  private ReplicaSetAt current;
  private List<ReplicaId> required;

  /**
   * Creates the quorum of a replica set.
   *
   * @param newest the newest replica set known
   */
  public Quorum(ReplicaSetAt newest) {
    begin(newest);
  }

  /** Installs the first replica set of an ownership. */
  final void begin(ReplicaSetAt replicaSet) {
    current = replicaSet;
    required = replicaSet.replicas().members();
  }

  /**
   * Installs the next replica set. A removed replica must still store entries until the set is
   * committed. Otherwise, after a network partition during a removal, the removed replica and the
   * others could continue independently.
   */
  final void propose(ReplicaSetAt replicaSet) {
    List<ReplicaId> all = new ArrayList<>(replicaSet.replicas().members());
    current.replicas().members().stream()
        .filter(replica -> !all.contains(replica))
        .forEach(all::add);
    current = replicaSet;
    required = all;
    learners.removeAll(replicaSet.replicas().members());
    awaited.retainAll(learners);
  }

  final void committed(long index) {
    if (current.position().index() <= index) {
      required = current.replicas().members();
    }
  }

  final ReplicaSetAt current() {
    return current;
  }

  public final List<ReplicaId> required() {
    return required;
  }

  final boolean isRequiredOrLearner(ReplicaId replica) {
    return required.contains(replica) || learners.contains(replica);
  }

  /** Returns the tracked replicas that are neither required nor learners. */
  final List<ReplicaId> obsolete() {
    List<ReplicaId> obsolete = new ArrayList<>(tracked);
    obsolete.removeIf(this::isRequiredOrLearner);
    return obsolete;
  }

  /** Adds a learner. */
  final void addLearner(ReplicaId replica, long committed) {
    learners.add(replica);
    learnerStart.put(replica, committed);
  }

  /** See {@link Ownership#liveUpTo}. */
  final long liveUpTo(ReplicaId replica) {
    return learnerStart.getOrDefault(replica, 0L);
  }

  final void close(ReplicaId replica) {
    tracked.remove(replica);
    awaited.remove(replica);
    learnerStart.remove(replica);
    matched.remove(replica);
    full.remove(replica);
    sourceRotation.remove(replica);
  }

  /**
   * Records what a replica has persisted. Returns whether the replica became full, or stopped being
   * full.
   */
  final boolean matched(ReplicaId replica, long index, Capacity capacity) {
    matched.put(replica, index);
    return capacity.isFull() ? full.put(replica, capacity) == null : full.remove(replica) != null;
  }

  /** Returns the index up to which a replica is known to have persisted the owner's log. */
  public final long matchOf(ReplicaId replica) {
    return matched.getOrDefault(replica, 0L);
  }

  /** Returns the other replicas that have the entry at an index. */
  final List<Source> sources(ReplicaId replica, long index) {
    return matched.entrySet().stream()
        .filter(other -> !other.getKey().equals(replica) && other.getValue() >= index)
        .map(other -> new Source(other.getKey(), other.getValue()))
        .toList();
  }

  /** See {@link Ownership#source}. */
  final Optional<Source> source(ReplicaId replica, long from) {
    List<Source> sources = sources(replica, from);
    return sources.isEmpty()
        ? Optional.empty()
        : Optional.of(
            sources.get(
                Math.floorMod(sourceRotation.merge(replica, 1, Integer::sum), sources.size())));
  }

  /**
   * Returns the replicas that must all confirm an epoch before a read of a domain: nothing is
   * committed without them.
   */
  final ReplicaSet confirming() {
    List<ReplicaId> counting = new ArrayList<>(required);
    counting.removeIf(this::canCommitWithout);
    ReplicaSet replicaSet = current.replicas();
    if (counting.equals(replicaSet.members())) {
      return replicaSet;
    }
    return replicaSet.hasMajority(Set.copyOf(counting))
        ? new ReplicaSet(counting)
        : new ReplicaSet(required);
  }

  /** Whether all replicas have a capacity, or those that can be reached are a majority. */
  final boolean hasCapacity(Capacity needed) {
    List<ReplicaId> members = current.replicas().members();
    return full.isEmpty()
        || members.stream().allMatch(replica -> has(replica, needed))
        || members.stream().filter(replica -> has(replica, needed) && isPresent(replica)).count()
            >= current.replicas().majority();
  }

  private boolean has(ReplicaId replica, Capacity needed) {
    return full.getOrDefault(replica, Capacity.ALL).compareTo(needed) <= 0;
  }

  private boolean isPresent(ReplicaId replica) {
    return !unreachable.contains(replica) && !gone.contains(replica);
  }

  private boolean acceptsEntries(ReplicaId replica) {
    return has(replica, Capacity.ALL) && isPresent(replica);
  }

  /** See {@link Ownership#isNeeded}. */
  final boolean isNeeded(ReplicaId replica) {
    ReplicaSet replicaSet = current.replicas();
    long ahead =
        replicaSet.members().stream()
            .filter(other -> acceptsEntries(other) && matchOf(other) > matchOf(replica))
            .count();
    return replicaSet.contains(replica) && acceptsEntries(replica) && ahead < replicaSet.majority();
  }

  /** Whether some replicas hold an entry, and are a majority only together with the full ones. */
  final boolean waitsForCapacity(long index) {
    ReplicaSet replicaSet = current.replicas();
    List<ReplicaId> inSync = replicaSet.members().stream().filter(this::isInSync).toList();
    long holders = inSync.stream().filter(replica -> matchOf(replica) >= index).count();
    long withFull =
        inSync.stream()
            .filter(replica -> matchOf(replica) >= index || full.containsKey(replica))
            .count();
    return holders > 0 && holders < replicaSet.majority() && withFull >= replicaSet.majority();
  }

  final boolean hasLostMajority(ReplicaSet replicaSet) {
    return replicaSet.members().stream().filter(replica -> !gone.contains(replica)).count()
        < replicaSet.majority();
  }

  /** See {@link Ownership#excuse}. */
  final Set<ReplicaId> excuse(
      Set<ReplicaId> nowUnreachable, Set<ReplicaId> slow, Predicate<ReplicaId> mayBeExcluded) {
    unreachable = Set.copyOf(nowUnreachable);
    ReplicaSet replicaSet = current.replicas();
    long inSync =
        replicaSet.members().stream()
            .filter(c -> !nowUnreachable.contains(c) && !slow.contains(c))
            .count();
    Set<ReplicaId> nowExcused = new TreeSet<>(nowUnreachable);
    if (inSync >= replicaSet.majority()) {
      nowExcused.addAll(slow);
    }
    nowExcused.removeIf(mayBeExcluded.negate());
    excused = Set.copyOf(nowExcused);
    return excused;
  }

  /** Whether entries are committed without a replica: it is excused, lost or full. */
  public final boolean isExcused(ReplicaId replica) {
    return excused.contains(replica) || gone.contains(replica) || full.containsKey(replica);
  }

  /** Whether a replica counts for a majority: it is reachable, not excused and not lost. */
  final boolean isInSync(ReplicaId replica) {
    return !unreachable.contains(replica) && !excused.contains(replica) && !gone.contains(replica);
  }

  /**
   * Returns the highest index or round that enough replicas have reached. An unreachable replica
   * does not count for the majority, whatever it answered before: it may be lost.
   */
  final long settled(ToLongFunction<ReplicaId> reached) {
    long byAll =
        ReplicaSet.lowest(
            required,
            replica -> canCommitWithout(replica) ? Long.MAX_VALUE : reached.applyAsLong(replica));
    long byMajority =
        reachedByMajority(
            current.replicas(), replica -> isInSync(replica) ? reached.applyAsLong(replica) : 0);
    return Math.min(byAll, byMajority);
  }

  /** Whether an entry may be committed without a replica. */
  protected boolean canCommitWithout(ReplicaId replica) {
    return isExcused(replica);
  }

  /** Returns the highest number that a majority of the set has reached. Learners have no vote. */
  protected long reachedByMajority(ReplicaSet replicaSet, ToLongFunction<ReplicaId> reached) {
    return replicaSet.reachedByMajority(reached);
  }
}
