package dev.ringo.replication;

import dev.ringo.format.ByteArrays;
import dev.ringo.format.CodecTag;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import java.util.Arrays;
import java.util.List;

/**
 * Consecutive entries of a log, all of one epoch, as encoded frames. The bytes are shared and must
 * not be modified.
 */
public record Batch(Epoch epoch, long first, int count, Kind kind, byte[] bytes) {

  /** The kind of the entries. */
  public enum Kind {
    @CodecTag(0)
    DATA,
    /** The first entry of an ownership. In a table, it may span many indexes. */
    @CodecTag(1)
    BARRIER,

    /** Ends the chunk: no data follow. */
    @CodecTag(3)
    SEAL,
    /** Records that the domain's next chunk exists. */
    @CodecTag(4)
    NEXT,
    /** A compacted span of a table's entries, see {@link CompactedSpan}. */
    @CodecTag(5)
    COMPACTED;

    public boolean hasEntries() {
      return this == DATA || this == COMPACTED;
    }
  }

  static Batch barrier(LogPosition at, int span) {
    return controlRecord(Kind.BARRIER, Frame.BARRIER, at, span);
  }

  static Batch seal(LogPosition at) {
    return controlRecord(Kind.SEAL, Frame.SEAL, at, 1);
  }

  static Batch next(LogPosition at) {
    return controlRecord(Kind.NEXT, Frame.NEXT, at, 1);
  }

  private static Batch controlRecord(Kind kind, int flag, LogPosition at, int span) {
    byte[] frame = Frame.control(flag, new byte[0]);
    return new Batch(at.epoch(), at.index(), span, kind, frame);
  }

  /** Whether all frames match their checksums, except for the values of holes. */
  public boolean isIntact() {
    try {
      for (EntryScan scan = new EntryScan(bytes, 0); scan.next(); ) {
        scan.verifyUnlessHole();
      }
      return true;
    } catch (DamagedEntryException e) {
      return false;
    }
  }

  /** Returns the size of batches in bytes, without their blobs. */
  public static long sizeOf(List<Batch> batches) {
    long size = 0;
    for (Batch batch : batches) {
      size += batch.bytes.length;
    }
    return size;
  }

  public long last() {
    return first + count - 1;
  }

  /** Returns the part of this batch from an index on, which must be in the batch. */
  public Batch from(long index) {
    return between(index, last());
  }

  /** Returns the entries between two indexes of this batch, both included. */
  public Batch between(long from, long to) {
    if (from == first && to == last()) {
      return this;
    }
    if (kind == Kind.COMPACTED) {
      return CompactedSpan.of(this).between(from, to).batch(epoch, from, to);
    } else if (kind == Kind.BARRIER) {
      return barrier(new LogPosition(epoch, from), (int) (to - from + 1));
    }
    int start = offsetOf(0, from - first);
    int end = offsetOf(start, to - from + 1);
    return new Batch(
        epoch, from, (int) (to - from + 1), kind, Arrays.copyOfRange(bytes, start, end));
  }

  private int offsetOf(int start, long entries) {
    EntryScan scan = new EntryScan(bytes, start);
    for (long i = 0; i < entries; i++) {
      scan.next();
    }
    return scan.end();
  }

  /** Whether {@code next} directly continues this batch, so that the two can be joined. */
  boolean canJoin(Batch next) {
    return kind == Kind.DATA
        && next.kind == Kind.DATA
        && epoch.equals(next.epoch)
        && last() + 1 == next.first;
  }

  static Batch join(List<Batch> parts) {
    Batch head = parts.get(0);
    if (parts.size() == 1) {
      return head;
    }
    byte[] joined = ByteArrays.concat(parts.stream().map(Batch::bytes).toList());
    int count = parts.stream().mapToInt(Batch::count).sum();
    return new Batch(head.epoch, head.first, count, head.kind, joined);
  }

  @Override
  public String toString() {
    return kind + " " + first + ".." + last() + "@" + epoch;
  }
}
