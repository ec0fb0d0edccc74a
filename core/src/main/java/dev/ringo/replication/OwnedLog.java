package dev.ringo.replication;

import java.util.List;

/**
 * The state of an owner's log, as published for readers.
 *
 * @param committed the index up to which the log is committed, which includes all acknowledged
 *     entries
 * @param replicas the replicas that must all still follow the epoch
 */
public record OwnedLog(Epoch epoch, long committed, List<ReplicaId> replicas) {

  /** Whether a log with this epoch history equals the owner's up to the last committed entry. */
  public boolean isHeldBy(EpochRuns log) {
    return log.last() >= committed && log.epochAt(log.last()).equals(epoch);
  }
}
