package dev.ringo.replication;

import dev.ringo.replication.Ownership.Phase;
import dev.ringo.replication.Quorum.Source;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The log and the copies of an {@link Ownership}, with queries about them. */
abstract class OwnershipState {

  final Epoch epoch;
  final Quorum quorum;
  Phase phase = Phase.CLAIMING;

  private EpochRuns log = EpochRuns.EMPTY;
  private ChunkEnd end = ChunkEnd.NONE;

  /** The index of the barrier, the first entry of this ownership. */
  private long barrier = Long.MAX_VALUE;

  private long committed;
  private long byAll;

  /** Batches of users' entries that are not committed yet. */
  private final Deque<Batch> uncommitted = new ArrayDeque<>();

  private long uncommittedBytes;

  OwnershipState(Epoch epoch, Quorum quorum) {
    this.epoch = epoch;
    this.quorum = quorum;
  }

  /** Returns the state of the log to publish for readers. */
  final OwnedLog shown(boolean isOfTable) {
    return new OwnedLog(epoch, committed, isOfTable ? copies() : quorum.confirming());
  }

  /** Adopts the log of the elected copy; the next entry is the barrier. */
  final void takeOver(EpochRuns reference, ChunkEnd itsEnd) {
    log = reference;
    end = itsEnd;
    barrier = reference.last() + 1;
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
   * Commits the entries that enough copies have. Copies are counted only for entries of this epoch;
   * earlier entries are committed with them.
   *
   * @return whether the committed index, or the index that all copies hold, has risen
   */
  final boolean commitReached() {
    long reached = quorum.settled(quorum::matchOf);
    for (ReplicaId learner : quorum.awaited) {
      reached = Math.min(reached, matchOf(learner));
    }
    long all = copies().reachedByAll(quorum::matchOf);
    boolean isMore = reached >= barrier && reached > committed;
    if (isMore) {
      committed = reached;
      quorum.committed(committed);
      while (!uncommitted.isEmpty() && uncommitted.getFirst().last() <= committed) {
        uncommittedBytes -= uncommitted.removeFirst().bytes().length;
      }
    }
    boolean isNews = isMore || all > byAll;
    byAll = Math.max(byAll, all);
    return isNews;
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

  /** Returns the shape of the owner's log; empty while claiming. */
  public EpochRuns log() {
    return log;
  }

  public long committed() {
    return committed;
  }

  /** Returns the index up to which all copies in force hold the log. */
  public long byAll() {
    return byAll;
  }

  /**
   * Returns the index up to which the log is committed, and held by every copy that has a feed,
   * learners included. No other existing copy is ever fed again.
   */
  public long heldByFed() {
    return Math.min(committed, Copies.lowest(quorum.fed, this::matchOf));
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

  /** Returns the list of copies in force. */
  public Copies copies() {
    return copiesAt().copies();
  }

  public CopiesAt copiesAt() {
    return quorum.inForce();
  }

  /** Whether the list of copies in force is committed, so that another change may follow. */
  public boolean isListCommitted() {
    return copiesAt().position().index() <= committed;
  }

  /** Returns the copies that must store an entry before its commit, unless they are excused. */
  public List<ReplicaId> required() {
    return quorum.required();
  }

  /** Returns the copies that have a feed: those of all lists that may count, and the learners. */
  public Set<ReplicaId> fed() {
    return new TreeSet<>(quorum.fed);
  }

  /** Returns the learners, and the index up to which each holds the log. */
  public Map<ReplicaId, Long> learners() {
    Map<ReplicaId, Long> matches = new TreeMap<>();
    quorum.learners.forEach(learner -> matches.put(learner, matchOf(learner)));
    return matches;
  }

  /** Whether entries are committed without a copy: it is excused, lost or full. */
  public boolean isExcused(ReplicaId copy) {
    return quorum.isExcused(copy);
  }

  /**
   * Whether puts wait for a copy: the chunk is open, and the copies ahead of it are no majority.
   */
  public boolean isNeeded(ReplicaId copy) {
    return !isClosed() && quorum.isNeeded(copy);
  }

  public boolean isGone(ReplicaId copy) {
    return quorum.gone.contains(copy);
  }

  /**
   * Whether the ownership needs no attention until something changes: it serves, and every copy
   * counts and holds the whole log. An excused copy needs attention, as its excuse must end.
   */
  public boolean isSettled() {
    return phase == Phase.SERVING
        && isListCommitted()
        && copies().members().stream()
            .allMatch(copy -> quorum.isInStep(copy) && matchOf(copy) >= log.last());
  }

  /** Returns the index up to which a copy is known to have persisted the owner's log. */
  public long matchOf(ReplicaId copy) {
    return quorum.matchOf(copy);
  }

  public boolean hasRoom() {
    return quorum.hasRoom();
  }

  /**
   * Whether the next commit waits for room in full copies. A new claim would not help: it would
   * elect a log with the entries that they refuse, and could not serve before they take them.
   */
  public boolean waitsForRoom() {
    return quorum.waitsForRoom(Math.max(barrier, committed + 1));
  }

  /** Returns the copies that hold the owner's log at least up to an index. */
  public List<ReplicaId> holding(long index) {
    return copies().members().stream().filter(copy -> matchOf(copy) >= index).toList();
  }

  /**
   * Returns another copy that has the entries from an index on. Each call returns a different copy,
   * as some of them may be gone.
   */
  public Optional<Source> source(ReplicaId copy, long from) {
    return quorum.source(copy, Math.max(from, liveUpTo(copy)));
  }

  /** Whether {@link #source} would return a replica. */
  boolean hasSource(ReplicaId replica, long from) {
    return !quorum.sources(replica, Math.max(from, liveUpTo(replica))).isEmpty();
  }

  /**
   * Returns the index up to which a copy that started empty is fed only from logs that reach that
   * index, without overwritten entries: their deletions may be compacted away in shorter logs.
   */
  public long liveUpTo(ReplicaId copy) {
    return quorum.liveUpTo(copy);
  }

  /**
   * Whether the owner's log holds every entry of another log that may have been acknowledged. It
   * holds all committed entries, unless a forced recovery gave up a copy that had more, or that
   * copy went on after one.
   *
   * @param forced the last forced recovery in the other log
   */
  public boolean isContained(EpochRuns other, LogPosition forced) {
    long common = log.commonWith(other);
    // A log without a common entry comes from another creation, which went unnoticed.
    return common == other.last()
        || (common > 0 && common >= copiesAt().forced().index() && log.holds(forced));
  }

  /**
   * Whether the owner serves, and a copy in no list belongs to another creation of the chunk.
   *
   * @param other the copy's log; empty if it has no entries of users. These follow a committed
   *     barrier, which every later log of the same creation holds
   */
  public boolean isRival(ReplicaId copy, EpochRuns other) {
    return phase == Phase.SERVING
        && !quorum.fed.contains(copy)
        && other.last() > 0
        && log.commonWith(other) == 0;
  }
}
