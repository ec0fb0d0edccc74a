package dev.ringo.replication;

import dev.ringo.format.EntryId;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The entries that survive compaction in a span of a table's log: a batch of kind {@link
 * Batch.Kind#COMPACTED}.
 *
 * @param completeFrom the index from which the live map equals that of an uncompacted log: omitted
 *     entries were overwritten or deleted by then
 * @param newestSecond the maximum timestamp of all entries up to that index, including omitted ones
 * @param entries the remaining entries, in the order of their indexes
 * @param droppedUpTo the index of the newest tombstone that a compaction has dropped; 0 if unknown
 */
public record CompactedSpan(
    long completeFrom, long newestSecond, List<LiveEntry> entries, long droppedUpTo) {

  /** An entry, as complete frames, and its index. */
  public record LiveEntry(long index, byte[] entry) {}

  private static final int HEADER_BYTES = 2 * Long.BYTES;

  public CompactedSpan {
    entries = List.copyOf(entries);
  }

  /** Creates the span of a log that has dropped no tombstones. */
  public CompactedSpan(long completeFrom, long newestSecond, List<LiveEntry> entries) {
    this(completeFrom, newestSecond, entries, 0);
  }

  /** Returns the size of an entry in a compacted batch. */
  public static int bytesOf(byte[] entry) {
    return Long.BYTES + entry.length;
  }

  /** Returns the batch that spans the indexes from {@code first} to {@code last}, both included. */
  public Batch batch(Epoch epoch, long first, long last) {
    int bytes = HEADER_BYTES + entries.stream().mapToInt(live -> bytesOf(live.entry())).sum();
    ByteBuffer value = ByteBuffer.allocate(bytes).putLong(completeFrom).putLong(newestSecond);
    entries.forEach(live -> value.putLong(live.index()).put(live.entry()));
    byte[] key =
        droppedUpTo == 0
            ? new byte[0]
            : ByteBuffer.allocate(Long.BYTES).putLong(droppedUpTo).array();
    byte[] frame = Frame.encode(new EntryId(0), Frame.SKIP | Frame.COMPACTED, key, value.array());
    return new Batch(epoch, first, Math.toIntExact(last - first + 1), Batch.Kind.COMPACTED, frame);
  }

  /**
   * Decodes a batch of kind {@link Batch.Kind#COMPACTED}.
   *
   * @throws dev.ringo.format.DamagedEntryException if its CRC is wrong
   */
  public static CompactedSpan of(Batch batch) {
    Frame frame = Frame.at(batch.bytes(), 0);
    long droppedUpTo = frame.key().length == 0 ? 0 : ByteBuffer.wrap(frame.key()).getLong();
    byte[] value = frame.value();
    ByteBuffer in = ByteBuffer.wrap(value);
    long completeFrom = in.getLong();
    long newestSecond = in.getLong();
    List<LiveEntry> entries = new ArrayList<>();
    while (in.hasRemaining()) {
      long index = in.getLong();
      EntryScan scan = new EntryScan(value, in.position());
      scan.next();
      byte[] entry = new byte[scan.end() - scan.start()];
      in.get(entry);
      entries.add(new LiveEntry(index, entry));
    }
    return new CompactedSpan(completeFrom, newestSecond, entries, droppedUpTo);
  }

  /** Returns the part of the span between two indexes, both included. */
  CompactedSpan between(long from, long to) {
    return new CompactedSpan(
        completeFrom,
        newestSecond,
        entries.stream().filter(live -> live.index() >= from && live.index() <= to).toList(),
        droppedUpTo);
  }
}
