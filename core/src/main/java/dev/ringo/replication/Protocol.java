package dev.ringo.replication;

import dev.ringo.format.CodecTag;
import java.util.List;

/** The messages between owners and replicas. */
public final class Protocol {

  private Protocol() {}

  /**
   * A request for permission to append to a replica. A replica without a log takes {@code info} as
   * its own.
   *
   * @param replica the only replica that may grant this claim
   * @param isLearner whether the owner has started the replica empty
   * @param round increases with each restart of the replica; the reply echoes it
   */
  public record Claim(
      ReplicaId replica, Epoch epoch, ChunkInfo info, boolean isLearner, int round) {

    public Claim(ReplicaId replica, Epoch epoch, ChunkInfo info, boolean isLearner) {
      this(replica, epoch, info, isLearner, 0);
    }

    /** Returns the claim to make after a restart of the replica. */
    Claim nextRound() {
      return new Claim(replica, epoch, info, isLearner, round + 1);
    }
  }

  public sealed interface ClaimReply permits Granted, ClaimRefused, ReplicaGone, ReplicaDamaged {}

  /**
   * The replica now follows this epoch, and refuses lower ones.
   *
   * @param round of the claim that this answers
   * @param log the epoch history of the replica's log
   * @param committed the index up to which the replica knows its log to be committed
   * @param end the control records in that log that end the chunk
   */
  @CodecTag(0)
  public record Granted(Epoch epoch, int round, EpochRuns log, long committed, ChunkEnd end)
      implements ClaimReply {

    boolean isClosed() {
      return end.isClosedBy(committed);
    }
  }

  /** The replica follows another epoch, which is not below the claimed one. */
  @CodecTag(1)
  public record ClaimRefused(Epoch claimed, Epoch promised) implements ClaimReply {}

  /**
   * The store has lost this replica, or dropped it: the replica will never grant, hold or confirm
   * anything again.
   */
  @CodecTag(2)
  public record ReplicaGone(Epoch claimed) implements ClaimReply {}

  /** The replica cannot be recovered from its files. It grants again if they become readable. */
  @CodecTag(3)
  public record ReplicaDamaged(Epoch claimed) implements ClaimReply {}

  /**
   * A request to append the entries that follow {@code previous}, with the owner's commit index.
   * Without batches, it only reports that index.
   *
   * @param heldByAll see {@link Ownership#heldByTracked}
   */
  public record Append(
      Epoch epoch, LogPosition previous, List<Batch> batches, long committed, long heldByAll) {

    public Append {
      batches = List.copyOf(batches);
    }

    /** Creates an append that does not say which entries all replicas hold. */
    public Append(Epoch epoch, LogPosition previous, List<Batch> batches, long committed) {
      this(epoch, previous, batches, committed, 0);
    }

    /** Returns the position at which the replica's log ends after this append. */
    public LogPosition end() {
      if (batches.isEmpty()) {
        return previous;
      }
      Batch last = batches.get(batches.size() - 1);
      return new LogPosition(last.epoch(), last.last());
    }
  }

  public sealed interface AppendReply permits Accepted, Mismatch, AppendRefused, StoreFull {}

  /**
   * The replica has persisted the owner's log up to {@code index}.
   *
   * @param committed the index up to which the replica knows its log to be committed
   * @param capacity which further entries the owner should accept
   */
  @CodecTag(0)
  public record Accepted(Epoch epoch, long index, long committed, Capacity capacity)
      implements AppendReply {}

  /** The replica's log does not contain {@code previous}. Carries that log's epoch history. */
  @CodecTag(1)
  public record Mismatch(Epoch epoch, EpochRuns log) implements AppendReply {}

  /** The replica follows another epoch; if a lower one, a claim must come first. */
  @CodecTag(2)
  public record AppendRefused(Epoch asked, Epoch promised) implements AppendReply {}

  /** The replica's store is full, and nothing was appended. */
  @CodecTag(3)
  public record StoreFull(Epoch epoch) implements AppendReply {}

  /** A request to confirm that the replica follows this epoch. The reply echoes the round. */
  public record Confirm(Epoch epoch, long round) {}

  /** {@code promised} is the epoch that the replica follows. */
  public record Confirmed(Epoch promised, long round) {}

  /**
   * A request that an empty replica pull a closed chunk from other replicas and install it
   * atomically, like Raft's InstallSnapshot. The owner repeats it for each step of the transfer.
   *
   * @param log the committed part of the owner's log
   */
  public record Transfer(Epoch epoch, EpochRuns log) {}

  /** The state of a transfer. It acknowledges no entries: only the next grant does. */
  public enum TransferStatus {
    /** The replica is ready for the next step. */
    @CodecTag(0)
    IN_PROGRESS,
    /** The replica's node is receiving too many chunks. The owner asks again later. */
    @CodecTag(1)
    WAITING,
    /** The replica has a new log, and must be claimed again. */
    @CodecTag(2)
    INSTALLED,
    /** The transfer is impossible or has failed. The replica has to catch up by appends. */
    @CodecTag(3)
    DECLINED
  }

  /** The reply to a {@link Transfer}, with the bytes that the replica pulled in this step. */
  public record Transferred(Epoch epoch, TransferStatus status, long bytes) {}
}
