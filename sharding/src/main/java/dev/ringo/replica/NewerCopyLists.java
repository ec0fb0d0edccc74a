package dev.ringo.replica;

import dev.ringo.replication.CopiesAt;
import dev.ringo.ring.ChunkId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The lists of copies on other nodes that are newer than those of the copies here. A copy that
 * lacks such a list was away. Its owner brings it up to date, or has given it up: then the copy
 * hands in the entries that the others lack, and is dropped. Thread-safe.
 */
public final class NewerCopyLists {

  private final Map<ChunkId, CopiesAt> lists = new ConcurrentHashMap<>();
  private volatile boolean areAllCompared;

  NewerCopyLists() {}

  /** Whether a copy here lacks the list of another node's copy. If so, that list is remembered. */
  public boolean isMissedBy(PublishedCopy copy, CopiesAt other) {
    boolean isMissed = other.compareTo(copy.copiesAt()) > 0;
    if (isMissed) {
      lists.merge(copy.info().id(), other, (a, b) -> a.compareTo(b) < 0 ? b : a);
    }
    return isMissed;
  }

  /** Notes that the copies here were compared with those of all nodes that can be reached. */
  public void areAllCompared() {
    areAllCompared = true;
  }

  /** Whether the copies here were compared with those of the other nodes since the start. */
  public boolean isComplete() {
    return areAllCompared;
  }

  /** Whether a copy here lacks a known list. */
  public boolean isMissedBy(PublishedCopy copy) {
    CopiesAt newest = lists.get(copy.info().id());
    if (newest != null && newest.compareTo(copy.copiesAt()) <= 0) {
      lists.remove(copy.info().id(), newest);
    }
    return lists.containsKey(copy.info().id());
  }

  /** Whether a copy here lacks a known list, or may not have been compared yet. */
  public boolean mayBeMissedBy(PublishedCopy copy) {
    return !areAllCompared || isMissedBy(copy);
  }
}
