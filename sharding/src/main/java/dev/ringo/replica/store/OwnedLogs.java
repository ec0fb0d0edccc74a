package dev.ringo.replica.store;

import dev.ringo.replication.OwnedLog;
import dev.ringo.ring.ChunkId;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The states of the logs whose owners are on a node, for reads that do not go through the owners.
 * Thread-safe.
 */
public final class OwnedLogs {

  private final Map<ChunkId, OwnedLog> published = new ConcurrentHashMap<>();
  private final Set<ChunkId> read = ConcurrentHashMap.newKeySet();

  public OwnedLogs() {}

  public Set<ChunkId> chunks() {
    return Collections.unmodifiableSet(published.keySet());
  }

  /** Publishes the state of an owner's log. To be called before each acknowledgement. */
  public void publish(ChunkId chunk, OwnedLog log) {
    published.put(chunk, log);
  }

  /** Removes a chunk that its owner does not serve any more. */
  public void unpublish(ChunkId chunk) {
    published.remove(chunk);
    read.remove(chunk);
  }

  /** Returns the log of a chunk for a read; empty if no owner on the node serves the chunk. */
  public Optional<OwnedLog> read(ChunkId chunk) {
    Optional<OwnedLog> log = Optional.ofNullable(published.get(chunk));
    if (log.isPresent()) {
      read.add(chunk);
    }
    return log;
  }

  /** Whether a chunk was read since the last call. */
  public boolean wasRead(ChunkId chunk) {
    return read.remove(chunk);
  }
}
