package dev.ringo.maintenance.repair;

import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.format.Placeholder;
import dev.ringo.format.file.Trailer;
import dev.ringo.journal.EntryFile;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.replication.Batch;
import dev.ringo.storage.log.Damage;
import dev.ringo.storage.log.StoredLog;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The repair of consecutive damaged entries in a replica's file, with the entries fetched so far.
 * Not thread-safe.
 */
final class Repair {

  private final PublishedReplica replica;

  /** The entries, and their location in the file. */
  private final Damage.Gap damage;

  private final boolean isGap;
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private long next;
  private boolean isUnfound = true;

  private Repair(PublishedReplica replica, Damage.Gap damage, boolean isGap) {
    this.replica = replica;
    this.damage = damage;
    this.isGap = isGap;
    this.next = damage.first();
  }

  static Repair entry(PublishedReplica replica, long index) {
    StoredLog log = replica.stored();
    long offset = log.offsetOf(index);
    long nextOffset = index < replica.log().last() ? log.offsetOf(index + 1) : -1;
    int maxBytes = nextOffset < 0 ? Integer.MAX_VALUE : (int) (nextOffset - offset);
    return new Repair(replica, new Damage.Gap(index, index, offset, maxBytes, true), false);
  }

  static Repair gap(PublishedReplica replica, Damage.Gap gap) {
    return new Repair(replica, gap, true);
  }

  /** Accepts fetched entries; returns false if they do not match the damaged range. */
  boolean accept(List<Batch> batches) {
    boolean isFirst = true;
    for (Batch batch : batches) {
      if (next > damage.last()) {
        break;
      }
      if (batch.first() != next || !replica.log().epochAt(next).equals(batch.epoch())) {
        return false;
      }
      Batch slice = batch.between(next, Math.min(damage.last(), batch.last()));
      bytes.writeBytes(slice.bytes());
      next = slice.last() + 1;
      isUnfound &= next <= damage.last();
      isFirst = false;
    }
    boolean isGapComplete = isGap && next > damage.last();
    boolean fits =
        isGapComplete
            ? Placeholder.fit(bytes(), damage.bytes()).isPresent()
            : bytes.size() <= damage.bytes() || Placeholder.minLength(bytes()) <= damage.bytes();
    return !isFirst && fits;
  }

  /**
   * Gives fetched placeholders the lengths that they have in this replica, which may be more or
   * less compacted than their source. Returns false if the entries do not fit.
   */
  boolean fitInto(EntryFile data) {
    Optional<byte[]> fitted = Placeholder.fit(bytes(), isGap ? damage.bytes() : entryLength(data));
    if (fitted.isPresent()) {
      bytes.reset();
      bytes.writeBytes(fitted.get());
    }
    return fitted.isPresent();
  }

  /** An entry has its original length, unless the next entry or a trailer begins earlier. */
  private int entryLength(EntryFile data) {
    int max = Math.min(damage.bytes(), Placeholder.originalLength(bytes()));
    byte[] existing = data.read(damage.offset(), max + Frame.OVERHEAD + Long.BYTES);
    return IntStream.range(Placeholder.COMPACT_BYTES, max)
        .filter(at -> Trailer.beginsAt(existing, at, damage.offset() + at))
        .findFirst()
        .orElse(max);
  }

  void onNoReply() {
    isUnfound = false;
  }

  /** Whether all replicas that were asked have replied, and none with all the entries. */
  boolean isUnfound() {
    return isUnfound;
  }

  /** Discards the fetched entries before another replica is tried. */
  void reset() {
    bytes.reset();
    next = damage.first();
  }

  PublishedReplica replica() {
    return replica;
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
   * header is damaged too, cover no header of another frame.
   *
   * @param existing the bytes at their offset, and {@link Frame#OVERHEAD} more if the file has them
   */
  boolean mayOverwrite(byte[] existing) {
    int end = bytes.size();
    if (existing.length < end) {
      return false;
    } else if (end == damage.bytes() || existing.length == end || hasHeader(existing, end)) {
      return true;
    }
    byte[] fetched = bytes();
    return IntStream.range(0, end)
        .allMatch(at -> !hasHeader(existing, at) || hasHeader(fetched, at));
  }

  private static boolean hasHeader(byte[] bytes, int at) {
    return bytes.length - at >= Frame.OVERHEAD && Frame.lengthAt(bytes, at) > 0;
  }

  /** Whether the fetched entries include the placeholder of an erased entry. */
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
        .formatted(replica.info().domain(), replica.info().number(), entries);
  }
}
