package dev.ringo.replication;

import dev.ringo.replication.ChildProtocol.AdvanceCommit;
import dev.ringo.replication.ChildProtocol.AppendBatch;
import dev.ringo.replication.ChildProtocol.BeginReplication;
import dev.ringo.replication.ChildProtocol.ChildId;
import dev.ringo.replication.ChildProtocol.Command;
import dev.ringo.replication.ChildProtocol.ConfirmRound;
import dev.ringo.replication.ChildProtocol.FetchEntries;
import dev.ringo.replication.ChildProtocol.Report;
import dev.ringo.replication.ChildProtocol.TransferChunk;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.TransferStatus;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The owner's side of the {@link ChildProtocol}. Keeps one child per replica, sends the effects of
 * an {@link Ownership} to the children as commands, and applies their reports. Messages from a
 * child that was stopped or replaced are ignored.
 *
 * <p>Pure and not thread-safe. The sharded entity and the simulation both extend this class.
 */
public abstract class Replicators implements Ownership.Effects {

  /** The owner's handle to one child. The child has no access to it. */
  public abstract static class Link {
    private final ChildId childId;

    /** Whether a transfer has ended. A replica gets only one, and appends after that. */
    private boolean isTransferOver;

    /** The first index of the last fetch. */
    private long lastFetched;

    protected Link(ChildId childId) {
      this.childId = childId;
    }

    protected final ChildId childId() {
      return childId;
    }

    protected final ReplicaId replica() {
      return childId.replica();
    }

    /** Sends a command to the child asynchronously. */
    protected abstract void send(Command command);

    /** Stops the child. Reports that it has already sent may still arrive. */
    protected abstract void stopChild();

    /** Whether the child may fetch now. If not, the request is dropped and must be repeated. */
    protected boolean admitFetch(long from) {
      return true;
    }

    /** Whether a source is used only if there is no other, or when a fetch is repeated. */
    protected boolean isLastResort(ReplicaId source) {
      return false;
    }

    /** Called with the size of each reply to a fetch. */
    protected void onFetched(long bytes) {}

    /** Called before the ownership learns of the replica's progress. */
    protected void onMatched(long index) {}

    /** Whether the replica's node can receive a closed chunk as a file. */
    protected abstract boolean supportsTransfer();

    /** Like {@link #admitFetch}, for a step of a transfer. */
    protected boolean admitTransfer() {
      return true;
    }

    /** Called with the size of each step of a transfer. */
    protected void onTransferred(long bytes) {}

    final void onTransferProgress(Protocol.Transferred reply) {
      isTransferOver |=
          reply.status() == TransferStatus.INSTALLED || reply.status() == TransferStatus.DECLINED;
      onTransferred(reply.bytes());
    }

    final void onEntriesMissing(Ownership ownership, long from) {
      Optional<TransferChunk> transfer =
          from == 1 && !isTransferOver ? ownership.transferTo(replica()) : Optional.empty();
      if (transfer.isEmpty() || !supportsTransfer()) {
        fetch(ownership, from);
      } else if (admitTransfer()) {
        send(transfer.get());
      }
    }

    private void fetch(Ownership ownership, long from) {
      // Sources are chosen round-robin, so only an admitted fetch may choose one.
      if (ownership.hasSource(replica(), from) && admitFetch(from)) {
        ReplicaTracker.Source source = ownership.source(replica(), from).orElseThrow();
        int skips = from == lastFetched ? 0 : ownership.replicas().size();
        while (skips-- > 0 && isLastResort(source.replica())) {
          source = ownership.source(replica(), from).orElseThrow();
        }
        lastFetched = from;
        send(
            new FetchEntries(
                source, from, ownership.liveUpTo(replica()), ownership.isNeeded(replica())));
      }
    }
  }

  /** Sorted, so that simulations are deterministic. */
  private final Map<ReplicaId, Link> links = new TreeMap<>();

  protected abstract Ownership ownership();

  /** Starts a child that claims a replica. Its id must not have been used before. */
  protected abstract Link startChild(Claim claim);

  /** Applies a child's report, unless it is stale. */
  public final void onChildReport(ChildId sender, Report report) {
    if (isCurrent(sender)) {
      report.applyTo(ownership(), links.get(sender.replica()));
    }
  }

  /**
   * Resigns the ownership if a current child has failed. The child may have held the only copy of
   * uncommitted entries, so a replacement could not continue the log in the same epoch.
   *
   * @return whether the ownership was resigned
   */
  public final boolean onChildFailed(ChildId child) {
    if (!isCurrent(child)) {
      return false;
    }
    ownership().resign();
    return true;
  }

  private boolean isCurrent(ChildId child) {
    Link link = links.get(child.replica());
    return link != null
        && link.childId.equals(child)
        && ownership().phase() != Ownership.Phase.LOST;
  }

  protected final void stopChildren() {
    links.values().forEach(Link::stopChild);
    links.clear();
  }

  @Override
  public final void open(ReplicaId replica, Claim claim) {
    links.put(replica, startChild(claim));
  }

  @Override
  public final void close(ReplicaId replica) {
    Optional.ofNullable(links.remove(replica)).ifPresent(Link::stopChild);
  }

  @Override
  public final void begin(ReplicaId replica, EpochRuns log) {
    links.get(replica).send(new BeginReplication(log));
  }

  @Override
  public void offer(Batch batch) {
    broadcast(new AppendBatch(batch));
  }

  @Override
  public final void confirm(long round) {
    broadcast(new ConfirmRound(round));
  }

  @Override
  public void committed(long committed, long fullyReplicatedIndex) {
    broadcast(new AdvanceCommit(committed, ownership().heldByTracked()));
  }

  private void broadcast(Command command) {
    for (Link link : links.values()) {
      link.send(command);
    }
  }
}
