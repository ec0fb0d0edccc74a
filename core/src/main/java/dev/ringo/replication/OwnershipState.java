package dev.ringo.replication;

import dev.ringo.replication.Ownership.Phase;
import dev.ringo.replication.Quorum.Source;
import dev.ringo.ring.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The log and the replicas of an {@link Ownership}, with queries about them. */
abstract class OwnershipState {

  final Epoch epoch;
  final Quorum quorum;
  Phase phase = Phase.CLAIMING;

  private EpochRuns log = EpochRuns.EMPTY;
  private ChunkEnd end = ChunkEnd.NONE;

  /** The index of the barrier, the first entry of this ownership. */
  private long barrier = Long.MAX_VALUE;

  private long committed;
  private long fullyReplicatedIndex;

  /** Batches of user entries that are not committed yet. */
  private final Deque<Batch> uncommitted = new ArrayDeque<>();

  private long uncommittedBytes;

  OwnershipState(Epoch epoch, Quorum quorum) {
    this.epoch = epoch;
    this.quorum = quorum;
  }

  /** Returns the state of the log to publish for readers. */
  final OwnedLog publishedState(boolean isTable) {
    return new OwnedLog(epoch, committed, isTable ? replicas() : quorum.confirming());
  }

  /** Adopts the log of the elected replica; the next entry is the barrier. */
  final void adoptLog(EpochRuns reference, ChunkEnd referenceEnd) {
    log = reference;
    end = referenceEnd;
    barrier = reference.last() + 1;
  }

  /** Makes the ownership serve only once all entries so far are committed. */
  final void extendBarrier() {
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
   * Commits the entries that enough replicas have. Replicas are counted only for entries of this
   * epoch; earlier entries are committed with them.
   *
   * @return whether the commit index, or the index that all replicas hold, has advanced
   */
  final boolean advanceCommit() {
    long reached = quorum.settled(quorum::matchOf);
    for (ReplicaId learner : quorum.awaited) {
      reached = Math.min(reached, matchOf(learner));
    }
    long all = replicas().reachedByAll(quorum::matchOf);
    boolean commitsMore = reached >= barrier && reached > committed;
    if (commitsMore) {
      committed = reached;
      quorum.committed(committed);
      while (!uncommitted.isEmpty() && uncommitted.getFirst().last() <= committed) {
        uncommittedBytes -= uncommitted.removeFirst().bytes().length;
      }
    }
    boolean hasAdvanced = commitsMore || all > fullyReplicatedIndex;
    fullyReplicatedIndex = Math.max(fullyReplicatedIndex, all);
    return hasAdvanced;
  }

  /** Whether the barrier is committed, and with it the whole adopted log. */
  final boolean isBarrierCommitted() {
    return committed >= barrier;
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
   * Returns the index up to which the log is committed and held by every tracked replica, including
   * learners. No other existing replica ever receives appends again.
   */
  public long heldByTracked() {
    return Math.min(committed, ReplicaSet.lowest(quorum.tracked, this::matchOf));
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

  /** Returns the current replica set. */
  public ReplicaSet replicas() {
    return replicaSetAt().replicas();
  }

  public ReplicaSetAt replicaSetAt() {
    return quorum.current();
  }

  /** Whether the current replica set is committed, so that another change may follow. */
  public boolean isReplicaSetCommitted() {
    return replicaSetAt().position().index() <= committed;
  }

  /** Returns the replicas that must store an entry before its commit, unless they are excused. */
  public List<ReplicaId> required() {
    return quorum.required();
  }

  /**
   * Returns the replicas that have a replicator: the members of all replica sets that may count,
   * and the learners.
   */
  public Set<ReplicaId> tracked() {
    return new TreeSet<>(quorum.tracked);
  }

  /** Returns the learners, and the index up to which each holds the log. */
  public Map<ReplicaId, Long> learners() {
    Map<ReplicaId, Long> matches = new TreeMap<>();
    quorum.learners.forEach(learner -> matches.put(learner, matchOf(learner)));
    return matches;
  }

  /** Whether entries are committed without a replica: it is excused, lost or full. */
  public boolean isExcused(ReplicaId replica) {
    return quorum.isExcused(replica);
  }

  /**
   * Whether puts wait for a replica: the chunk is open, and the replicas ahead of it are not a
   * majority.
   */
  public boolean isNeeded(ReplicaId replica) {
    return !isClosed() && quorum.isNeeded(replica);
  }

  public boolean isGone(ReplicaId replica) {
    return quorum.gone.contains(replica);
  }

  /**
   * Whether the ownership is idle until something changes: it is serving, and every replica is in
   * sync and has the whole log. An excused replica prevents this, because it has yet to be
   * readmitted.
   */
  public boolean isSettled() {
    return phase == Phase.SERVING
        && isReplicaSetCommitted()
        && replicas().members().stream()
            .allMatch(replica -> quorum.isInSync(replica) && matchOf(replica) >= log.last());
  }

  /** Returns the index up to which a replica is known to have persisted the owner's log. */
  public long matchOf(ReplicaId replica) {
    return quorum.matchOf(replica);
  }

  public boolean hasCapacity() {
    return quorum.hasCapacity(Capacity.ALL);
  }

  /** Whether entries that free space can be committed, even if puts cannot. */
  public boolean hasCapacityForDeletions() {
    return quorum.hasCapacity(Capacity.DELETIONS);
  }

  /**
   * Whether the next commit waits for capacity in full replicas. A new claim would not help: it
   * would elect a log with the entries that they refuse, and could not serve before they accept
   * them.
   */
  public boolean waitsForCapacity() {
    return quorum.waitsForCapacity(Math.max(barrier, committed + 1));
  }

  /** Whether the chunk is closed, and the replica on a node is not known to be missing entries. */
  public boolean isCompleteOn(NodeId node) {
    return isClosed()
        && replicas().members().stream()
            .filter(replica -> replica.node().equals(node))
            .noneMatch(replica -> quorum.isExcused(replica) && matchOf(replica) < end.seal());
  }

  /** Returns the replicas that hold the owner's log at least up to an index. */
  public List<ReplicaId> holding(long index) {
    return replicas().members().stream().filter(replica -> matchOf(replica) >= index).toList();
  }

  /**
   * Returns another replica that has the entries from an index on. Each call returns a different
   * replica, as some of them may be gone.
   */
  public Optional<Source> source(ReplicaId replica, long from) {
    return quorum.source(replica, Math.max(from, liveUpTo(replica)));
  }

  /**
   * Returns the transfer for a replica without entries; empty unless it is a learner of a closed
   * chunk. Replica numbers are random, so they spread a node's transfers over all sources.
   */
  Optional<ChildProtocol.TransferChunk> transferTo(ReplicaId replica) {
    if (!isClosed() || !quorum.learners.contains(replica)) {
      return Optional.empty();
    }
    List<ReplicaId> sources = new ArrayList<>();
    quorum.sources(replica, committed).forEach(source -> sources.add(source.replica()));
    if (sources.isEmpty()) {
      return Optional.empty();
    }
    Collections.rotate(sources, Math.floorMod(replica.number(), sources.size()));
    sources.sort(Comparator.comparing(source -> !quorum.isInSync(source)));
    Protocol.Transfer transfer = new Protocol.Transfer(epoch, log().upTo(committed));
    return Optional.of(new ChildProtocol.TransferChunk(transfer, List.copyOf(sources)));
  }

  /** Whether {@link #source} would return a replica. */
  boolean hasSource(ReplicaId replica, long from) {
    return !quorum.sources(replica, Math.max(from, liveUpTo(replica))).isEmpty();
  }

  /**
   * Returns the index up to which a replica that started empty catches up only from logs that reach
   * that index, without overwritten entries: their deletions may be compacted away in shorter logs.
   */
  public long liveUpTo(ReplicaId replica) {
    return quorum.liveUpTo(replica);
  }
}
