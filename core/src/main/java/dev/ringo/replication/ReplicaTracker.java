package dev.ringo.replication;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * An owner's replicas and learners, and which of them a commit or a read needs.
 *
 * <p>Pure; not thread-safe. Non-final only so that tests can inject a bug and check that the
 * simulation finds it.
 */
public class ReplicaTracker {
  /** Another replica, whose log equals the owner's up to {@code upTo}. */
  public record Source(ReplicaId replica, long upTo) {}

  private final Map<ReplicaId, Progress> progress = new LinkedHashMap<>();
  private ChunkState state;
  private Optional<ChunkState.Change> undecided = Optional.empty();

  /** The in-sync replicas of both the state and the undecided change. */
  private List<ReplicaId> required;

  private int replicaCount;
  private boolean hasHadSeveral;

  /** Creates the tracker for the state in which the metadata log has given an owner its epoch. */
  public ReplicaTracker(ChunkState claimed) {
    replicaCount = claimed.info().replicationFactor();
    claimed.replicas().forEach(replica -> add(replica, 0));
    decide(claimed);
  }

  final void add(ReplicaId replica, long liveUpTo) {
    progress.put(replica, new Progress(replica, liveUpTo));
  }

  final Progress remove(ReplicaId replica) {
    return progress.remove(replica);
  }

  final void propose(ChunkState.Change change) {
    undecided = Optional.of(change);
    required = Stream.concat(state.inSync().stream(), change.inSync().stream()).distinct().toList();
  }

  final void decide(ChunkState next) {
    state = next;
    undecided = Optional.empty();
    required = next.inSync();
    required.forEach(replica -> of(replica).isAwaited = false);
    hasHadSeveral |= next.replicas().size() > 1;
  }

  protected final ChunkState state() {
    return state;
  }

  protected final Optional<ChunkState.Change> undecided() {
    return undecided;
  }

  /**
   * Returns the replicas without which nothing is committed or confirmed. A later owner fences one
   * of them.
   */
  protected List<ReplicaId> required() {
    return required;
  }

  final Collection<Progress> all() {
    return progress.values();
  }

  final boolean contains(ReplicaId replica) {
    return progress.containsKey(replica);
  }

  final Progress of(ReplicaId replica) {
    return progress.get(replica);
  }

  final int replicaCount() {
    return replicaCount;
  }

  final void setReplicaCount(int count) {
    replicaCount = count;
  }

  /** Returns the number of in-sync replicas below which only failed ones are excluded. */
  final int minInSync() {
    return Math.min(replicaCount, state.inSync().size() + state.outOfSync().size()) / 2 + 1;
  }

  /** Whether only one of several replicas is left in sync. */
  final boolean hasLoneSurvivor() {
    return state.inSync().size() == 1 && hasHadSeveral && replicaCount > 1;
  }

  /** Returns the index that all required and awaited replicas have. */
  final long replicatedIndex() {
    long index = committable(replica -> of(replica).match);
    for (Progress replica : all()) {
      index = replica.isAwaited ? Math.min(index, replica.match) : index;
    }
    return index;
  }

  /** Returns the highest index that may be committed. */
  protected long committable(ToLongFunction<ReplicaId> match) {
    return lowest(required(), match);
  }

  /** Returns the last round of reads that may be answered. */
  protected long confirmable(ToLongFunction<ReplicaId> round) {
    return lowest(required(), round);
  }

  /** Returns the lowest number of some replicas; 0 if there are none. */
  static long lowest(Collection<ReplicaId> replicas, ToLongFunction<ReplicaId> number) {
    long lowest = replicas.isEmpty() ? 0 : Long.MAX_VALUE;
    for (ReplicaId replica : replicas) {
      lowest = Math.min(lowest, number.applyAsLong(replica));
    }
    return lowest;
  }

  /** Returns the number of the replicas and learners that meet a condition. */
  final int count(Predicate<Progress> condition) {
    int count = 0;
    for (Progress replica : all()) {
      count += condition.test(replica) ? 1 : 0;
    }
    return count;
  }

  /** Whether all replicas have a capacity, or enough for the others to be excluded. */
  final boolean hasCapacity(Capacity needed) {
    return count(it -> !it.has(needed) && it.isAvailable() && state.contains(it.replica)) == 0
        || count(it -> it.has(needed) && it.isAvailable() && state.contains(it.replica))
            >= minInSync();
  }

  /** Returns the other replicas from which one can fetch the entry at an index. */
  final List<Source> sources(ReplicaId replica, long from) {
    long index = Math.max(from, of(replica).liveUpTo);
    return all().stream()
        .filter(it -> !it.replica.equals(replica) && it.isAvailable() && it.match >= index)
        .map(it -> new Source(it.replica, it.match))
        .toList();
  }
}
