package dev.ringo.replication;

import dev.ringo.format.CodecTag;
import java.util.List;

/** The messages between owners and replicas. */
public final class Protocol {

  private Protocol() {}

  /**
   * A request for the right to append to a replica. A replica without a log takes {@code copies},
   * the claimant's list, and {@code info} as its own.
   *
   * @param copy the only replica that may grant this claim
   * @param round rises with each restart of the replica; the answer repeats it
   */
  public record Claim(ReplicaId copy, Epoch epoch, ChunkInfo info, CopiesAt copies, int round) {

    public Claim(ReplicaId copy, Epoch epoch, ChunkInfo info, CopiesAt copies) {
      this(copy, epoch, info, copies, 0);
    }

    /** Returns the claim to make after a restart of the replica. */
    Claim again() {
      return new Claim(copy, epoch, info, copies, round + 1);
    }
  }

  public sealed interface ClaimReply permits Granted, ClaimRefused, CopyGone {}

  /**
   * The answer that the replica now follows this epoch, and refuses lower ones.
   *
   * @param round of the claim that this answers
   * @param log the shape of the replica's log
   * @param copies the newest list in that log
   * @param committed index up to which the replica knows its log to be committed
   * @param end the control records in that log that end the chunk
   */
  @CodecTag(0)
  public record Granted(
      Epoch epoch, int round, EpochRuns log, CopiesAt copies, long committed, ChunkEnd end)
      implements ClaimReply {

    /** Returns the last forced recovery in the replica's log. */
    LogPosition forced() {
      return copies.forcedIn(log);
    }
  }

  /** The answer that the replica follows another epoch, which is not below the claimed one. */
  @CodecTag(1)
  public record ClaimRefused(Epoch claimed, Epoch promised) implements ClaimReply {}

  /**
   * The answer that the store has lost this copy, or dropped it: the copy will never grant, hold or
   * confirm anything again.
   */
  @CodecTag(2)
  public record CopyGone(Epoch claimed) implements ClaimReply {}

  /**
   * A request to append the entries that follow {@code previous}, with the owner's committed index.
   * Without batches, it only reports that index.
   *
   * @param heldByAll index up to which every copy that is fed holds the log
   */
  public record Append(
      Epoch epoch, LogPosition previous, List<Batch> batches, long committed, long heldByAll) {

    public Append {
      batches = List.copyOf(batches);
    }

    /** Creates an append that does not say which entries all copies hold. */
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

  public sealed interface AppendReply permits Accepted, Mismatch, AppendRefused, NoRoom {}

  /**
   * The answer that the replica has persisted the owner's log up to {@code index}.
   *
   * @param committed index up to which the replica knows its log to be committed
   * @param full whether the replica's store is at its limit: the owner should take no more puts
   */
  @CodecTag(0)
  public record Accepted(Epoch epoch, long index, long committed, boolean full)
      implements AppendReply {}

  /** The answer that the replica lacks {@code previous}, with the shape of the replica's log. */
  @CodecTag(1)
  public record Mismatch(Epoch epoch, EpochRuns log) implements AppendReply {}

  /** The answer that the replica follows another epoch; if a lower one, a claim must come first. */
  @CodecTag(2)
  public record AppendRefused(Epoch asked, Epoch promised) implements AppendReply {}

  /** The answer that the replica's store has no room, and took nothing of the append. */
  @CodecTag(3)
  public record NoRoom(Epoch epoch) implements AppendReply {}

  /** A request to confirm that the replica follows this epoch. The answer repeats the round. */
  public record Confirm(Epoch epoch, long round) {}

  /** {@code promised} is the epoch that the replica follows. */
  public record Confirmed(Epoch promised, long round) {}
}
