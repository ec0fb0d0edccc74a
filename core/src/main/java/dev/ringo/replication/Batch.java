package dev.ringo.replication;

import dev.ringo.format.CodecTag;
import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Consecutive entries of a log, all of one epoch, as encoded frames. The bytes are shared and must
 * not be modified.
 */
public record Batch(Epoch epoch, long first, int count, Kind kind, byte[] bytes) {

  /** The kind of the entries. Only {@link #DATA} and {@link #COMPACTED} may have more than one. */
  public enum Kind {
    @CodecTag(0)
    DATA,
    /** The first entry of an ownership, with the replica set. */
    @CodecTag(1)
    BARRIER,
    @CodecTag(2)
    REPLICA_SET,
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

    public boolean hasReplicaSet() {
      return this == BARRIER || this == REPLICA_SET;
    }
  }

  /** Returns the first entry of an ownership, which states the current replica set. */
  static Batch barrier(ReplicaSetAt replicaSet) {
    return encodeReplicaSet(Kind.BARRIER, Frame.BARRIER, replicaSet);
  }

  static Batch replicaSet(ReplicaSetAt replicaSet) {
    return encodeReplicaSet(Kind.REPLICA_SET, Frame.REPLICA_SET, replicaSet);
  }

  static Batch seal(LogPosition at) {
    return controlRecord(Kind.SEAL, Frame.SEAL, at);
  }

  static Batch next(LogPosition at) {
    return controlRecord(Kind.NEXT, Frame.NEXT, at);
  }

  private static Batch controlRecord(Kind kind, int flag, LogPosition at) {
    byte[] frame = Frame.control(flag, new byte[0]);
    return new Batch(at.epoch(), at.index(), 1, kind, frame);
  }

  private static Batch encodeReplicaSet(Kind kind, int flag, ReplicaSetAt replicaSet) {
    List<ReplicaId> members = replicaSet.replicas().members();
    ByteBuffer buffer = ByteBuffer.allocate((3 + members.size() * 4) * Long.BYTES);
    buffer.putLong(replicaSet.forced().epoch().number());
    buffer.putLong(replicaSet.forced().epoch().claimant());
    buffer.putLong(replicaSet.forced().index());
    for (ReplicaId member : members) {
      buffer.putLong(member.node().position().high());
      buffer.putLong(member.node().position().low());
      buffer.putLong(member.store());
      buffer.putLong(member.number());
    }
    byte[] frame = Frame.control(flag, buffer.array());
    LogPosition at = replicaSet.position();
    return new Batch(at.epoch(), at.index(), 1, kind, frame);
  }

  /**
   * Returns the replica set in a batch of kind {@link Kind#BARRIER} or {@link Kind#REPLICA_SET}.
   */
  ReplicaSetAt replicaSet() {
    ByteBuffer buffer = ByteBuffer.wrap(Frame.at(bytes, 0).value());
    Epoch forcedBy = new Epoch(buffer.getLong(), buffer.getLong());
    LogPosition forced = new LogPosition(forcedBy, buffer.getLong());
    List<ReplicaId> members = new ArrayList<>();
    while (buffer.hasRemaining()) {
      NodeId node = new NodeId(new RingPosition(buffer.getLong(), buffer.getLong()));
      members.add(new ReplicaId(node, buffer.getLong(), buffer.getLong()));
    }
    return new ReplicaSetAt(new LogPosition(epoch, first), new ReplicaSet(members), forced);
  }

  /** Whether all frames match their checksums, as those of erased and compacted entries do too. */
  boolean isIntact() {
    try {
      for (EntryScan scan = new EntryScan(bytes, 0); scan.next(); ) {
        scan.verify();
      }
      return true;
    } catch (DamagedEntryException e) {
      return false;
    }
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
    ByteArrayOutputStream joined =
        new ByteArrayOutputStream(parts.stream().mapToInt(part -> part.bytes.length).sum());
    parts.forEach(part -> joined.writeBytes(part.bytes));
    int count = parts.stream().mapToInt(Batch::count).sum();
    return new Batch(head.epoch, head.first, count, head.kind, joined.toByteArray());
  }

  @Override
  public String toString() {
    return kind + " " + first + ".." + last() + "@" + epoch;
  }
}
