package dev.ringo.replication;

import dev.ringo.replication.Ownership.Phase;
import dev.ringo.replication.ReplicaTracker.Source;
import dev.ringo.ring.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The log and the replicas of an {@link Ownership}, with queries about them. */
abstract class OwnershipState {

  /**
   * The lag in indexes up to which a table keeps tombstones for a stalled replica. One that then
   * misses a tombstone is replaced.
   */
  static final long MAX_TOMBSTONE_LAG = 1 << 17;

  final Epoch epoch;
  final ReplicaTracker tracker;
  Phase phase = Phase.CLAIMING;

  private EpochRuns log = EpochRuns.EMPTY;
  private ChunkEnd end = ChunkEnd.NONE;

  /**
   * The last index of the recovery. Nothing counts as committed before all in-sync replicas have
   * it.
   */
  private long barrier = Long.MAX_VALUE;

  private long committed;
  private long fullyReplicatedIndex;

  /** Batches of user entries that are not committed yet. */
  private final Deque<Batch> uncommitted = new ArrayDeque<>();

  private long uncommittedBytes;

  /** Whether another node could take a replica. */
  boolean hasSpareStore;

  OwnershipState(ReplicaTracker tracker) {
    this.epoch = tracker.state().epoch();
    this.tracker = tracker;
  }

  /** Adopts the log of the elected replica. */
  final void adoptLog(EpochRuns reference, ChunkEnd referenceEnd) {
    log = reference;
    end = referenceEnd;
  }

  /** Makes the ownership serve only once all entries so far are committed. */
  final void markBarrier() {
    barrier = log.last();
  }

  final LogPosition nextPosition() {
    return new LogPosition(epoch, log.last() + 1);
  }

  final void add(Batch batch) {
    log = log.plus(batch.epoch(), batch.count());
    end = end.with(batch);
    if (batch.kind() == Batch.Kind.DATA) {
      uncommitted.addLast(batch);
      uncommittedBytes += batch.bytes().length;
    }
  }

  /**
   * Commits up to an index. Returns whether the commit index, or the index that all replicas hold,
   * has advanced.
   */
  final boolean advanceCommit(long reached) {
    long all = ReplicaTracker.lowest(replicas(), this::matchOf);
    boolean commitsMore = reached >= barrier && reached > committed;
    if (commitsMore) {
      committed = reached;

      while (!uncommitted.isEmpty() && uncommitted.getFirst().last() <= committed) {
        uncommittedBytes -= uncommitted.removeFirst().bytes().length;
      }
    }
    boolean hasAdvanced = commitsMore || all > fullyReplicatedIndex;
    fullyReplicatedIndex = Math.max(fullyReplicatedIndex, all);
    return hasAdvanced;
  }

  /**
   * Returns the index that a replica needs in order to have all entries that any owner has
   * committed.
   */
  final long admissionIndex() {
    return Math.max(barrier, committed);
  }

  final boolean hasLog() {
    return phase == Phase.RECOVERING || phase == Phase.SERVING;
  }

  final boolean mayChange() {
    return hasLog() && !isChanging();
  }

  public Phase phase() {
    return phase;
  }

  public Epoch epoch() {
    return epoch;
  }

  /** Returns the epoch history of the owner's log; empty while claiming. */
  public EpochRuns log() {
    return log;
  }

  public long committed() {
    return committed;
  }

  /** Returns the index up to which all current replicas hold the log. */
  public long fullyReplicatedIndex() {
    return fullyReplicatedIndex;
  }

  /**
   * Returns the index up to which a table's tombstones may be dropped: the log is committed, and no
   * replica or learner needs them, except one that has stalled for {@link #MAX_TOMBSTONE_LAG}.
   */
  public long heldByTracked() {
    long limit = committed - MAX_TOMBSTONE_LAG;
    long index = committed;
    for (Progress replica : tracker.all()) {
      long held = Math.max(replica.match, replica.liveUpTo);
      index = Math.min(index, replica.commitAtProgress < limit ? Math.max(held, limit) : held);
    }
    return index;
  }

  /** Returns the bytes that are appended and not committed yet, which the caller has to limit. */
  public long uncommittedBytes() {
    return uncommittedBytes;
  }

  /** Whether the chunk is sealed. The seal may not be committed yet. */
  public boolean isSealed() {
    return end.isSealed();
  }

  /** Whether the seal is committed, so that the next chunk may be created. */
  public boolean isSealCommitted() {
    return isSealed() && end.seal() <= committed;
  }

  /** Whether the log records that the next chunk exists, so that nothing creates it again. */
  public boolean hasNext() {
    return end.next() > 0;
  }

  /** Whether the seal and the record of the next chunk are committed: writers may go there. */
  public boolean isClosed() {
    return end.isClosedBy(committed);
  }

  /** Whether the chunk is closed, and has no data after an index. */
  public boolean isAllUpTo(long index) {
    return isClosed() && index >= end.seal();
  }

  /** Returns the last state of this epoch that the metadata log has decided. */
  public ChunkState state() {
    return tracker.state();
  }

  /** See {@link ChunkState#replicas}. */
  public List<ReplicaId> replicas() {
    return state().replicas();
  }

  /** Whether a change of the replicas is undecided. */
  public boolean isChanging() {
    return tracker.undecided().isPresent();
  }

  /** Returns the learners, and the index up to which each holds the log. */
  public Map<ReplicaId, Long> learners() {
    Map<ReplicaId, Long> matches = new TreeMap<>();
    tracker.all().stream()
        .filter(it -> !state().contains(it.replica))
        .forEach(it -> matches.put(it.replica, it.match));
    return matches;
  }

  /**
   * Whether new writes have to wait, because they would go to a single disk although the cluster
   * has another.
   */
  public boolean needsSecondReplica() {
    return hasSpareStore && tracker.hasLoneSurvivor() && !isSealed();
  }

  /** Whether writes wait for a replica to catch up. */
  public boolean isNeeded(ReplicaId replica) {
    List<ReplicaId> inSync = state().inSync();
    return !isClosed()
        && (inSync.contains(replica)
            || needsSecondReplica()
            || tracker.count(
                    it -> inSync.contains(it.replica) && it.isAvailable() && it.has(Capacity.ALL))
                < tracker.minInSync());
  }

  /** Whether the ownership is serving, and every replica is in sync and has the whole log. */
  public boolean isSettled() {
    return phase == Phase.SERVING
        && !isChanging()
        && state().outOfSync().isEmpty()
        && holding(log.last()).equals(replicas());
  }

  /** Returns the index up to which a replica is known to have persisted the owner's log. */
  public long matchOf(ReplicaId replica) {
    Progress progress = tracker.of(replica);
    return progress == null ? 0 : progress.match;
  }

  public boolean hasCapacity() {
    return tracker.hasCapacity(Capacity.ALL);
  }

  /** Whether entries that free space can be committed, even if puts cannot. */
  public boolean hasCapacityForDeletions() {
    return tracker.hasCapacity(Capacity.DELETIONS);
  }

  /**
   * Whether the next commit waits for capacity in full replicas. A new claim would not help: it
   * would elect a log with the entries that they refuse, and could not serve before they accept
   * them.
   */
  public boolean waitsForCapacity() {
    long next = Math.max(barrier, committed + 1);
    return !holding(next).isEmpty()
        && state().inSync().stream()
            .map(tracker::of)
            .anyMatch(it -> it.match < next && it.capacity.isFull());
  }

  /** Whether the chunk is closed, and the replica on a node is not known to be missing entries. */
  public boolean isCompleteOn(NodeId node) {
    return isClosed()
        && state().outOfSync().stream()
            .noneMatch(replica -> replica.node().equals(node) && matchOf(replica) < end.seal());
  }

  /** Returns the replicas that hold the owner's log at least up to an index. */
  public List<ReplicaId> holding(long index) {
    return replicas().stream().filter(replica -> matchOf(replica) >= index).toList();
  }

  /**
   * Returns another replica that has the entries from an index on. Each call returns a different
   * replica, as some of them may be gone.
   */
  public Optional<Source> source(ReplicaId replica, long from) {
    List<Source> sources = tracker.sources(replica, from);
    return sources.isEmpty()
        ? Optional.empty()
        : Optional.of(sources.get(Math.floorMod(++tracker.of(replica).fetches, sources.size())));
  }

  /**
   * Returns the transfer for a replica without entries; empty unless it is a learner of a closed
   * chunk. Replica numbers are random, so they spread a node's transfers over all sources.
   */
  Optional<ChildProtocol.TransferChunk> transferTo(ReplicaId replica) {
    List<ReplicaId> sources = new ArrayList<>();
    tracker.sources(replica, committed).forEach(source -> sources.add(source.replica()));
    if (!isClosed() || state().contains(replica) || sources.isEmpty()) {
      return Optional.empty();
    }
    Collections.rotate(sources, Math.floorMod(replica.number(), sources.size()));
    return Optional.of(
        new ChildProtocol.TransferChunk(new Protocol.Transfer(epoch, log), List.copyOf(sources)));
  }

  /** Whether {@link #source} would return a replica. */
  boolean hasSource(ReplicaId replica, long from) {
    return !tracker.sources(replica, from).isEmpty();
  }

  /**
   * Returns the index up to which a replica that started empty catches up only from logs that reach
   * that index, without overwritten entries: their deletions may be compacted away in shorter logs.
   */
  public long liveUpTo(ReplicaId replica) {
    return tracker.of(replica).liveUpTo;
  }
}
