package dev.ringo.replication;

import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.replication.Protocol.Append;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.Granted;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.RingPosition;
import java.io.ByteArrayOutputStream;
import java.util.List;

/**
 * The parts of scripted tests: replicas A to E, epochs by their numbers, and entries whose ids are
 * their indexes.
 */
final class Scripts {

  static final ReplicaId A = replica(1);
  static final ReplicaId B = replica(2);
  static final ReplicaId C = replica(3);
  static final ReplicaId D = replica(4);
  static final ChunkInfo INFO = new ChunkInfo(DomainName.of("d"), 0, 2, false, false, 1);

  private Scripts() {}

  static ReplicaId replica(int number) {
    return new ReplicaId(new NodeId(new RingPosition(number, 0)), 1, 1);
  }

  static Epoch epoch(int number) {
    return new Epoch(number, 7);
  }

  /** Returns an active chunk in epoch 5. Those of A, B and C that are not named are out of sync. */
  static ChunkState state(LogPosition committed, ReplicaId... inSync) {
    return new ChunkState(
        INFO,
        epoch(5),
        0,
        ChunkState.Status.ACTIVE,
        List.of(inSync),
        ChunkState.except(List.of(A, B, C), List.of(inSync)::contains),
        committed,
        false);
  }

  static Claim claim(int epoch) {
    return new Claim(A, epoch(epoch), INFO, false);
  }

  /** Returns entries with the ids {@code first}, {@code first + 1} and so on. */
  static Batch data(int epoch, long first, int count) {
    return new Batch(epoch(epoch), first, count, Batch.Kind.DATA, frames(first, count));
  }

  static byte[] frames(long first, int count) {
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    for (long id = first; id < first + count; id++) {
      frames.writeBytes(Frame.encode(new EntryId(id), 0, new byte[] {1}, new byte[] {2, 3}));
    }
    return frames.toByteArray();
  }

  static Append append(int epoch, LogPosition previous, long committed, Batch... batches) {
    return new Append(epoch(epoch), previous, List.of(batches), committed);
  }

  static LogPosition at(int epoch, long index) {
    return new LogPosition(epoch(epoch), index);
  }

  /** Returns a log in which the n-th number is the epoch of the n-th entry. */
  static EpochRuns log(int... epochs) {
    EpochRuns log = EpochRuns.EMPTY;
    for (int epoch : epochs) {
      log = log.plus(epoch(epoch), 1);
    }
    return log;
  }

  static Granted granted(int epoch, EpochRuns log) {
    return granted(epoch, 0, log);
  }

  static Granted granted(int epoch, int round, EpochRuns log) {
    return new Granted(epoch(epoch), round, log, 0, ChunkEnd.NONE);
  }
}
