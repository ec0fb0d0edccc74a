package dev.ringo.replica;

import dev.ringo.replication.CopiesAt;
import dev.ringo.replication.LogPosition;
import dev.ringo.replication.ReplicaId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The state of a chunk's other copies while one copy cannot be read. Pure; for one thread. */
final class OtherCopies {

  private final ReplicaId unreadable;

  /** The last forced recovery that the unreadable copy is known to have. */
  private final LogPosition forced;

  /** The newest list of copies that is known. */
  private CopiesAt copies;

  /** Number of damaged places in each copy that has answered. */
  private final Map<ReplicaId, Integer> damaged = new HashMap<>();

  OtherCopies(ReplicaId unreadable, CopiesAt copies) {
    this.unreadable = unreadable;
    this.forced = copies.forced();
    this.copies = copies;
  }

  ReplicaId unreadable() {
    return unreadable;
  }

  Set<ReplicaId> others() {
    return copies.copies().members().stream()
        .filter(member -> !member.equals(unreadable))
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Forgets the answers, as all copies are asked again. */
  void forget() {
    damaged.clear();
  }

  /** Notes that a copy can be read, with its list and its number of damaged places. */
  void answered(ReplicaId replica, CopiesAt list, int places) {
    if (list.compareTo(copies) > 0) {
      copies = list;
    }
    damaged.put(replica, places);
  }

  /** Whether a forced recovery left the copy out, so that it may be the only one with entries. */
  boolean wentOnWithoutIt() {
    return !copies.copies().contains(unreadable) && copies.forced().compareTo(forced) > 0;
  }

  /**
   * Whether the other copies have all acknowledged entries, as far as they know. At least one copy
   * has to answer. A copy that its owner would take for lost may be silent.
   */
  boolean haveAll(Predicate<ReplicaId> isLost) {
    Set<ReplicaId> there =
        others().stream()
            .filter(member -> damaged.containsKey(member) || !isLost.test(member))
            .collect(Collectors.toUnmodifiableSet());
    return !there.isEmpty()
        && there.stream().allMatch(member -> damaged.getOrDefault(member, 1) == 0);
  }
}
