package dev.ringo.replica;

import dev.ringo.storage.log.CopyLog;
import dev.ringo.storage.log.StoredLog;
import dev.ringo.storage.log.TableLog;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Copies;
import dev.ringo.replication.CopiesAt;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaId;

/**
 * The published state of a replica, which any thread may read without the replica's mailbox. Only
 * the replica writes it, before each reply.
 *
 * @param promised the epoch that the replica follows
 * @param committed index up to which the replica knows its log to be committed
 * @param ownersCommitted committed index of the owner, in its last append. The copy should have all
 *     entries up to there
 * @param seal index of the seal, after which there are no data; 0 if there is none. It may not be
 *     committed
 * @param isClosed whether the seal is committed and the next chunk exists, so that the copy may
 *     answer without an owner
 * @param started second since 1970 in which the replica started
 */
public record PublishedCopy(
    ReplicaId replica,
    ChunkInfo info,
    CopiesAt copiesAt,
    Epoch promised,
    EpochRuns log,
    long committed,
    long ownersCommitted,
    long seal,
    boolean isClosed,
    long started,
    CopyLog entries) {

  /** Returns the least number of chunks in the domain. A closed chunk has a successor. */
  public long chunks() {
    return info.number() + (isClosed ? 2 : 1);
  }

  /** Returns the number of entries that the copy lacks, of those committed at the last append. */
  public long lacks() {
    return Math.max(0, ownersCommitted - log.last());
  }

  public boolean isSealed() {
    return seal > 0;
  }

  /** Returns the number of entries that stay in the chunk for good: none after the seal does. */
  public long lastingEntries() {
    return isClosed || (isSealed() && seal < committed) ? seal : committed;
  }

  public Copies copies() {
    return copiesAt.copies();
  }

  /**
   * Whether the copy may answer without the owner. A copy that is being filled lacks entries; a
   * copy that has not learned yet which entries are committed would answer that there are none.
   */
  public boolean answersAlone() {
    boolean isWhole = !info.isTable() || table().isComplete();
    return isClosed || (isWhole && committed > 0 && copies().contains(replica));
  }

  /**
   * Whether the chunk had a forced recovery, so that a copy that was given up may have entries that
   * this copy lacks.
   */
  public boolean wentOnFromFew() {
    return !copiesAt.forced().equals(LogPosition.ORIGIN);
  }

  /** Whether a copy that was given up may come back from its disk with more entries. */
  public boolean mayLack() {
    return !info.isTable() && wentOnFromFew() && stored().isOnDisk();
  }

  public StoredLog stored() {
    return (StoredLog) entries;
  }

  public TableLog table() {
    return (TableLog) entries;
  }
}
