package dev.ringo.replication;

/**
 * The state of an owner's log, as published for readers.
 *
 * @param committed index up to which the log is committed, which includes all acknowledged entries
 * @param copies the copies that must still follow the epoch: of a table, a majority of this list,
 *     which is the one in force or the one before; of a domain, all of them
 */
public record OwnedLog(Epoch epoch, long committed, Copies copies) {

  /** Whether a log of this shape equals the owner's up to the last committed entry. */
  public boolean isHeldBy(EpochRuns log) {
    return log.last() >= committed && log.epochAt(log.last()).equals(epoch);
  }
}
