package dev.ringo.replication;

import dev.ringo.format.coding.Slot;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * The erasure coding of a closed chunk. Each of its k + 2 replicas has the whole log, and one
 * slot's fragment of every blob. A replica's slot follows from its id, so it never changes, and
 * needs no message. See {@code docs/design/placement.md#erasure-coding}.
 *
 * @param originals the replicas from before the conversion, which have the first slots
 * @param whole those of them that are still listed, and must still keep their whole blobs
 */
public record Coding(int k, List<ReplicaId> originals, List<ReplicaId> whole) {

  /** The replica count of the chunks that may be coded. They survive as many losses as before. */
  public static final int COPIES = Slot.PARITY + 1;

  public Coding {
    originals = List.copyOf(originals);
    whole = List.copyOf(whole);
  }

  /**
   * Returns how many replicas must be lost before a blob is unreadable; 0 if it is already.
   *
   * @param k 1 for a chunk that is not coded
   * @param fragments the number of replicas, in distinct slots, that are not whole
   */
  public static int copies(int k, int whole, int fragments) {
    return whole + Math.max(0, fragments - k + 1);
  }

  /** Like {@link #copies(int, int, int)}, for some of the listed replicas. */
  public int copies(Collection<ReplicaId> listed) {
    int wholes = (int) listed.stream().filter(whole::contains).count();
    return copies(k, wholes, listed.size() - wholes);
  }

  public int slots() {
    return k + Slot.PARITY;
  }

  /** Returns the slot of any replica, listed or not. */
  public Slot slotOf(ReplicaId replica) {
    int original = originals.indexOf(replica);
    return new Slot(k, original >= 0 ? original : Math.floorMod(replica.number(), slots()));
  }

  /** Turns a random number into that of a new replica for a slot. */
  long numberFor(Slot slot, long random) {
    return (random >>> Byte.SIZE) * slots() + slot.index();
  }

  boolean haveDistinctSlots(List<ReplicaId> replicas) {
    return replicas.stream().map(this::slotOf).distinct().count() == replicas.size();
  }

  /**
   * Whether a rebuild can expect nothing more from the listed replicas that it does not reach.
   * Blocks that the others cannot supply are then unfound.
   */
  boolean isEnough(Collection<ReplicaId> reachable, Collection<ReplicaId> listed) {
    return copies(reachable) > 0 || reachable.containsAll(listed);
  }

  /**
   * Whether a blob needs no other replicas than some listed ones: they suffice to decode it, and
   * none has damage that another fragment might help to repair.
   */
  public boolean isSafeIn(List<ReplicaId> listed, Predicate<ReplicaId> isSound) {
    return copies(listed) > 0 && listed.stream().allMatch(isSound);
  }

  Coding retaining(List<ReplicaId> stillWhole) {
    return new Coding(k, originals, whole.stream().filter(stillWhole::contains).toList());
  }
}
