package dev.ringo.replica.store;

import dev.ringo.replication.LogPosition;
import dev.ringo.ring.ChunkId;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;

/**
 * The ends of the logs on other nodes that were ahead of this node's open replicas after its start.
 * A replica passes such an end by catching up, or with the next owner's barrier. Thread-safe.
 */
public final class PeerLogs {
  private final Map<ChunkId, LogPosition> ends = new ConcurrentHashMap<>();
  private volatile boolean areCompared;

  public PeerLogs() {}

  public void add(ChunkId chunk, LogPosition end) {
    ends.merge(chunk, end, BinaryOperator.maxBy(Comparator.naturalOrder()));
  }

  /** Records that all reachable nodes have replied. */
  public void markCompared() {
    areCompared = true;
  }

  public boolean areAheadOf(PublishedReplica replica) {
    return !replica.isClosed()
        && replica
                .log()
                .lastPosition()
                .compareTo(ends.getOrDefault(replica.info().id(), LogPosition.ORIGIN))
            < 0;
  }

  /** Like {@link #areAheadOf}, but true of all open replicas until the nodes have replied. */
  public boolean mayBeAheadOf(PublishedReplica replica) {
    return areCompared ? areAheadOf(replica) : !replica.isClosed();
  }
}
