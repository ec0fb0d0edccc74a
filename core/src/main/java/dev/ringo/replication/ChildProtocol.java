package dev.ringo.replication;

import dev.ringo.replication.Protocol.Granted;
import java.util.List;

/**
 * The messages between a chunk's owner ({@link Replicators}) and its replica children, each of
 * which runs one {@link Replicator}. Messages are immutable and never leave the node. They may be
 * delayed, but must be delivered in order and without loss while both sides are running.
 */
public final class ChildProtocol {
  private ChildProtocol() {}

  /**
   * Identifies the sender of a report.
   *
   * @param incarnation unique among all children that one owner ever starts
   */
  public record ChildId(Epoch epoch, ReplicaId replica, long incarnation) {}

  /** A message from the owner to a child. */
  public sealed interface Command {
    void applyTo(Child child);
  }

  /** Starts replicating the owner's log, which includes all batches sent so far. */
  public record BeginReplication(EpochRuns log) implements Command {
    @Override
    public void applyTo(Child child) {
      child.replicator().begin(log);
    }
  }

  /** Appends a batch to the end of the log. */
  public record AppendBatch(Batch batch) implements Command {
    @Override
    public void applyTo(Child child) {
      child.replicator().offer(batch);
    }
  }

  /** Advances the commit index, and {@link Ownership#heldByTracked}. */
  public record AdvanceCommit(long commitIndex, long heldByAll) implements Command {
    @Override
    public void applyTo(Child child) {
      child.replicator().heldByAll(heldByAll);
      child.replicator().committed(commitIndex);
    }
  }

  /** Asks the replica whether it still follows the owner's epoch. */
  public record ConfirmRound(long round) implements Command {
    @Override
    public void applyTo(Child child) {
      child.replicator().confirm(round);
    }
  }

  /**
   * The reply to {@link EntriesMissing}: names the replica to catch up from.
   *
   * @param liveUpTo see {@link Ownership#liveUpTo}
   * @param isNeeded see {@link Ownership#isNeeded}
   */
  public record FetchEntries(
      ReplicaTracker.Source source, long from, long liveUpTo, boolean isNeeded) implements Command {
    @Override
    public void applyTo(Child child) {
      child.replicator().liveUpTo(liveUpTo);
      child.sendFetch(this);
    }
  }

  /**
   * The reply to {@link EntriesMissing} for an empty learner of a closed chunk: lets the learner
   * take one step of a transfer.
   *
   * @param sources the replicas that have the whole log, the preferred one first
   */
  public record TransferChunk(Protocol.Transfer transfer, List<ReplicaId> sources)
      implements Command {
    @Override
    public void applyTo(Child child) {
      child.sendTransfer(this);
    }
  }

  /** A message from a child to the owner. {@link Replicator.Effects} describes the events. */
  public sealed interface Report {
    void applyTo(Ownership ownership, Replicators.Link sender);
  }

  public record ClaimGranted(Granted grant) implements Report {
    @Override
    public void applyTo(Ownership ownership, Replicators.Link sender) {
      ownership.onGranted(sender.replica(), grant);
    }
  }

  public record ReplicaLost() implements Report {
    @Override
    public void applyTo(Ownership ownership, Replicators.Link sender) {
      ownership.markGone(sender.replica());
    }
  }

  public record DamageFound() implements Report {
    @Override
    public void applyTo(Ownership ownership, Replicators.Link sender) {
      ownership.tracker.of(sender.replica()).isDamaged = true;
    }
  }

  public record Fenced(Epoch by) implements Report {
    @Override
    public void applyTo(Ownership ownership, Replicators.Link sender) {
      ownership.onRefused(by);
    }
  }

  public record Matched(long index, Capacity capacity) implements Report {
    @Override
    public void applyTo(Ownership ownership, Replicators.Link sender) {
      sender.onMatched(index);
      ownership.onMatched(sender.replica(), index, capacity);
    }
  }

  public record RoundConfirmed(long round) implements Report {
    @Override
    public void applyTo(Ownership ownership, Replicators.Link sender) {
      ownership.onConfirmed(sender.replica(), round);
    }
  }

  public record EntriesMissing(long from) implements Report {
    @Override
    public void applyTo(Ownership ownership, Replicators.Link sender) {
      sender.onEntriesMissing(ownership, from);
    }
  }

  public record EntriesFetched(long bytes) implements Report {
    @Override
    public void applyTo(Ownership ownership, Replicators.Link sender) {
      sender.onFetched(bytes);
    }
  }

  public record TransferProgress(Protocol.Transferred reply) implements Report {
    @Override
    public void applyTo(Ownership ownership, Replicators.Link sender) {
      sender.onTransferProgress(reply);
    }
  }

  /**
   * The child's side of the protocol, which turns the replicator's events into reports. The actor
   * and the simulation implement it and add the network.
   */
  public interface Child extends Replicator.Effects {
    Replicator replicator();

    /** Sends a report to the owner. */
    void report(Report report);

    /** Requests entries from another replica. The reply must be passed to {@link #onFetchReply}. */
    void sendFetch(FetchEntries fetch);

    /** Sends a transfer to the replica. The reply must be passed to {@link #onTransferReply}. */
    void sendTransfer(TransferChunk transfer);

    default void onTransferReply(Protocol.Transferred reply) {
      // Reported even if it is late, because its bytes count against the rate limit.
      report(new TransferProgress(reply));
      if (replicator().expects(reply)) {
        replicator().onTransferred(reply.status());
      }
    }

    default void onFetchReply(List<Batch> batches) {
      report(new EntriesFetched(Batch.sizeOf(batches)));
      replicator().onFetched(batches);
    }

    @Override
    default void fetch(long from) {
      report(new EntriesMissing(from));
    }

    @Override
    default void granted(Granted grant) {
      report(new ClaimGranted(grant));
    }

    @Override
    default void gone() {
      report(new ReplicaLost());
    }

    @Override
    default void damaged() {
      report(new DamageFound());
    }

    @Override
    default void refused(Epoch by) {
      report(new Fenced(by));
    }

    @Override
    default void matched(long index, Capacity capacity) {
      report(new Matched(index, capacity));
    }

    @Override
    default void confirmed(long round) {
      report(new RoundConfirmed(round));
    }
  }
}
