package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.read.OwnerMessage;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits the memory of a node's owners of open chunks, and so of the replicas that they keep
 * active, by evicting the least recently used. Thread-safe.
 */
final class OwnerBudget {

  /** Approximate memory of an owner and three active replicas, without entries. */
  private static final long OWNER_BYTES = 64 * 1024;

  /** Maximum memory of an id in a deduplication window. */
  private static final long ID_BYTES = 48;

  private static final int MIN_OWNERS = 16;

  /** The bytes of each owner, the least recently used first. */
  private final Map<ActorRef<OwnerMessage>, Long> owners = new LinkedHashMap<>();

  private long freeBytes;

  OwnerBudget(long maxBytes) {
    freeBytes = Math.max(maxBytes, MIN_OWNERS * OWNER_BYTES);
  }

  /**
   * Records the use of an owner. One that stays after its eviction has to call this again.
   *
   * @param ids the size of its deduplication window, unless a local replica accounts for that
   */
  synchronized void touch(ActorRef<OwnerMessage> owner, long ids) {
    remove(owner);
    long bytes = OWNER_BYTES + ids * ID_BYTES;
    while (freeBytes < bytes && !owners.isEmpty()) {
      ActorRef<OwnerMessage> oldest = owners.keySet().iterator().next();
      remove(oldest);
      oldest.tell(ChunkOwner.Evict.INSTANCE);
    }
    owners.put(owner, bytes);
    freeBytes -= bytes;
  }

  synchronized void remove(ActorRef<OwnerMessage> owner) {
    Long bytes = owners.remove(owner);
    freeBytes += bytes == null ? 0 : bytes;
  }
}
