package dev.ringo.entity;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;

/** Limits how many owners on a node move a replica although none is missing. Thread-safe. */
final class MovePermits {

  private final int max;

  /** An owner is identified by the action that wakes it, which must not block. */
  private final Set<Runnable> holders = new HashSet<>();

  private final Set<Runnable> waiters = new LinkedHashSet<>();

  MovePermits(int max) {
    this.max = max;
  }

  /** Acquires a permit. If none is free, the owner is woken when it is its turn to try again. */
  synchronized boolean tryAcquire(Runnable owner) {
    if (holders.size() >= max) {
      waiters.add(owner);
      return false;
    }
    waiters.remove(owner);
    holders.add(owner);
    return true;
  }

  /** Releases an owner's permit, or ends its wait for one. */
  synchronized void release(Runnable owner) {
    waiters.remove(owner);
    if (holders.remove(owner) && !waiters.isEmpty()) {
      Runnable next = waiters.iterator().next();
      waiters.remove(next);
      next.run();
    }
  }
}
