package dev.ringo.replication;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A set of keys ordered by due time, in the caller's unit. Times must not wrap around. Keys with
 * the same time keep their order of insertion.
 *
 * <p>Pure; not thread-safe.
 */
public final class DueQueue<K> {

  private record Due(long time, long sequence) {}

  private final Map<K, Due> byKey = new HashMap<>();
  private final NavigableMap<Due, K> byTime =
      new TreeMap<>(Comparator.comparingLong(Due::time).thenComparingLong(Due::sequence));
  private long sequence;

  /** Schedules a key, unless it is already due at that time or earlier. */
  public void schedule(K key, long time) {
    Due before = byKey.get(key);
    if (before == null || time < before.time()) {
      remove(key);
      Due due = new Due(time, sequence++);
      byKey.put(key, due);
      byTime.put(due, key);
    }
  }

  /** Removes a key, and returns whether it was scheduled. */
  public boolean remove(K key) {
    Due due = byKey.remove(key);
    return due != null && byTime.remove(due) != null;
  }

  /** Removes and returns at most {@code max} due keys, the earliest first. */
  public List<K> poll(long now, int max) {
    List<K> due = new ArrayList<>();
    while (due.size() < max && !byTime.isEmpty() && nextDue() <= now) {
      K key = byTime.pollFirstEntry().getValue();
      byKey.remove(key);
      due.add(key);
    }
    return due;
  }

  /** Returns the earliest due time; {@link Long#MAX_VALUE} if the queue is empty. */
  public long nextDue() {
    return byTime.isEmpty() ? Long.MAX_VALUE : byTime.firstKey().time();
  }
}
