package dev.ringo.maintenance.repair;

import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.replica.PublishedCopy;
import dev.ringo.replication.Batch;
import dev.ringo.storage.log.Damage;
import dev.ringo.storage.log.StoredLog;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The repair of consecutive damaged entries in a copy's file, with the entries fetched so far. For
 * one thread.
 */
final class Repair {

  private final PublishedCopy copy;

  /** The entries, and their place in the file. */
  private final Damage.Gap damage;

  private final boolean isGap;
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private long next;

  private Repair(PublishedCopy copy, Damage.Gap damage, boolean isGap) {
    this.copy = copy;
    this.damage = damage;
    this.isGap = isGap;
    this.next = damage.first();
  }

  static Repair entry(PublishedCopy copy, long index) {
    StoredLog log = copy.stored();
    long place = log.placeOf(index);
    long behind = index < copy.log().last() ? log.placeOf(index + 1) : -1;
    int room = behind < 0 ? Integer.MAX_VALUE : (int) (behind - place);
    return new Repair(copy, new Damage.Gap(index, index, place, room, true), false);
  }

  static Repair gap(PublishedCopy copy, Damage.Gap gap) {
    return new Repair(copy, gap, true);
  }

  /** Takes fetched entries; returns false if they do not belong here. */
  boolean take(List<Batch> batches) {
    boolean isFirst = true;
    for (Batch batch : batches) {
      if (next > damage.last()) {
        break;
      }
      if (batch.first() != next || !copy.log().epochAt(next).equals(batch.epoch())) {
        return false;
      }
      Batch wanted = batch.between(next, Math.min(damage.last(), batch.last()));
      bytes.writeBytes(wanted.bytes());
      next = wanted.last() + 1;
      isFirst = false;
    }
    boolean isWholeGap = isGap && next > damage.last();
    boolean fits = isWholeGap ? bytes.size() == damage.bytes() : bytes.size() <= damage.bytes();
    return !isFirst && fits;
  }

  /** Discards the fetched entries, as another copy is asked now. */
  void begin() {
    bytes.reset();
    next = damage.first();
  }

  PublishedCopy copy() {
    return copy;
  }

  Damage.Gap damage() {
    return damage;
  }

  long next() {
    return next;
  }

  boolean isGap() {
    return isGap;
  }

  /**
   * Whether the fetched entries may be written: they end where the next frame begins or, if its
   * head is damaged too, cover no head of another frame.
   *
   * @param there the bytes at their place, and {@link Frame#OVERHEAD} more if the file has them
   */
  boolean mayOverwrite(byte[] there) {
    int end = bytes.size();
    if (there.length < end) {
      return false;
    } else if (end == damage.bytes() || there.length == end || hasHead(there, end)) {
      return true;
    }
    byte[] fetched = bytes();
    return IntStream.range(0, end).allMatch(at -> !hasHead(there, at) || hasHead(fetched, at));
  }

  private static boolean hasHead(byte[] bytes, int at) {
    return bytes.length - at >= Frame.OVERHEAD && Frame.lengthAt(bytes, at) > 0;
  }

  /** Whether the remains of an erased entry are among the fetched entries. */
  boolean hasErasedEntry() {
    for (EntryScan scan = new EntryScan(bytes(), 0); scan.next(); ) {
      if (scan.frame().has(Frame.ERASED)) {
        return true;
      }
    }
    return false;
  }

  byte[] bytes() {
    return bytes.toByteArray();
  }

  @Override
  public String toString() {
    long first = damage.first();
    long last = damage.last();
    String entries = first == last ? "entry " + first : "entries " + first + " to " + last;
    return "the replica of %s chunk %d, %s"
        .formatted(copy.info().domain(), copy.info().number(), entries);
  }
}
