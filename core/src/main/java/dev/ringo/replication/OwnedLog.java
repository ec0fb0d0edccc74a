package dev.ringo.replication;

/**
 * The state of an owner's log, as published for readers.
 *
 * @param committed the index up to which the log is committed, which includes all acknowledged
 *     entries
 * @param replicas the replicas that must still follow the epoch: of a table, a majority of this
 *     set, which is the current or the previous one; of a domain, all of them
 */
public record OwnedLog(Epoch epoch, long committed, ReplicaSet replicas) {

  /** Whether a log with this epoch history equals the owner's up to the last committed entry. */
  public boolean isHeldBy(EpochRuns log) {
    return log.last() >= committed && log.epochAt(log.last()).equals(epoch);
  }
}
