package dev.ringo.replication;

import dev.ringo.replication.Protocol.Granted;
import java.util.List;

/**
 * The part of a chunk that can be read while its tail is unresolved. Every later log contains it.
 *
 * @param upTo the last index that is known to be committed; 0 if there is none
 */
public record CommittedPrefix(ReplicaId holder, long upTo) {

  /**
   * Returns what a grant proves. A restart resets the commit index, but the log gives a lower
   * bound: an owner appends only after its barrier is committed, and records the next chunk only
   * after the seal is.
   */
  static CommittedPrefix of(ReplicaId replica, Granted grant) {
    long upTo = Math.max(grant.committed(), grant.end().next() > 0 ? grant.end().seal() : 0);
    return of(replica, grant.log(), upTo);
  }

  /** Returns what a log proves, given an index up to which it is known to be committed. */
  public static CommittedPrefix of(ReplicaId replica, EpochRuns log, long committed) {
    long upTo = committed;
    List<EpochRuns.Run> runs = log.runs();
    long last = log.last();
    for (int run = runs.size() - 1; run >= 0 && last > upTo; run--) {
      long barrier = runs.get(run).first();
      if (barrier < last) {
        upTo = Math.max(upTo, barrier);
      }
      last = barrier - 1;
    }
    return new CommittedPrefix(replica, Math.min(upTo, log.last()));
  }
}
