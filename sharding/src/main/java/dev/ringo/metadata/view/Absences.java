package dev.ringo.metadata.view;

import akka.cluster.UniqueAddress;
import dev.ringo.cluster.Membership;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** Tracks which stores are absent and since when. Supports one writer and many readers. */
final class Absences {

  /**
   * Maximum number of tracked absences. Beyond it all are discarded, since their replicas were
   * replaced long ago.
   */
  private static final int MAX_ABSENT = 10_000;

  private record Store(NodeId node, long id) {}

  private record Absence(long sinceNanos, boolean dead) {}

  private final Absence neverSeen = new Absence(System.nanoTime(), false);
  private volatile Map<Store, UniqueAddress> present = Map.of();
  private final Map<Store, Absence> absent = new ConcurrentHashMap<>();

  /**
   * Compares the membership with the last one.
   *
   * @param isDead whether a process is known to have exited
   */
  void update(Membership membership, Predicate<UniqueAddress> isDead) {
    Map<Store, UniqueAddress> now = new HashMap<>();
    membership
        .stores()
        .forEach((node, id) -> now.put(new Store(node, id), membership.addresses().get(node)));
    present.forEach(
        (store, process) -> {
          if (!now.containsKey(store)) {
            absent.put(store, new Absence(System.nanoTime(), isDead.test(process)));
          }
        });
    present = now;
    now.keySet().forEach(absent::remove);
    if (absent.size() > MAX_ABSENT) {
      absent.clear();
    }
  }

  Duration of(NodeId node, long id) {
    Store store = new Store(node, id);
    return present.containsKey(store)
        ? Duration.ZERO
        : Duration.ofNanos(System.nanoTime() - absent.getOrDefault(store, neverSeen).sinceNanos());
  }

  boolean isDead(NodeId node, long id) {
    return absent.getOrDefault(new Store(node, id), neverSeen).dead();
  }
}
