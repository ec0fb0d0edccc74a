package dev.ringo.replication;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.replication.Protocol.Accepted;
import dev.ringo.replication.Protocol.Append;
import dev.ringo.replication.Protocol.AppendRefused;
import dev.ringo.replication.Protocol.AppendReply;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.ClaimRefused;
import dev.ringo.replication.Protocol.ClaimReply;
import dev.ringo.replication.Protocol.Granted;
import dev.ringo.replication.Protocol.Mismatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The state machine of a replica: its epoch grant and its copy of a chunk's log. Pure: it returns
 * the event that a request causes, applies the event once that is persisted, and only then returns
 * the reply.
 *
 * <pre>
 *   request ──> claimed / appended ──> event to persist, or none ──> apply ──> reply
 * </pre>
 *
 * <p>Not thread-safe. Non-final only so that tests can inject a bug and check that the simulation
 * finds it.
 */
public class ReplicaLog {

  /** A change to persist before the reply that depends on it. */
  public sealed interface Event permits Claimed, Appended, Closed {

    /**
     * Whether the event has user entries. Control records are stored even when the store is full.
     */
    default boolean needsCapacity() {
      return false;
    }
  }

  /**
   * The grant of an epoch. A replica without a log also takes its id and the chunk's properties
   * from the claim.
   */
  public record Claimed(ReplicaId replica, Epoch epoch, ChunkInfo info) implements Event {}

  /**
   * A truncation of the log after {@code keep}, followed by these batches.
   *
   * @param committed an index up to which the resulting log is committed; 0 if none is known
   */
  public record Appended(long keep, List<Batch> batches, long committed) implements Event {
    public Appended(long keep, List<Batch> batches) {
      this(keep, batches, 0);
    }

    public Appended {
      batches = List.copyOf(batches);
    }

    @Override
    public boolean needsCapacity() {
      for (Batch batch : batches) {
        if (batch.kind().hasEntries()) {
          return true;
        }
      }
      return false;
    }
  }

  /**
   * The end of the chunk: the seal and the record of the next chunk are committed. The replica has
   * all data, as these come before the seal, so it may answer reads without an owner.
   */
  public record Closed(ChunkEnd end) implements Event {}

  /** The whole state of a replica, which replaces its earlier events. */
  public record Snapshot(
      ReplicaId self,
      ChunkInfo info,
      Epoch promised,
      EpochRuns log,
      long committed,
      ChunkEnd end,
      boolean closed) {}

  private ReplicaId self;
  private ChunkInfo info;
  private Epoch promised = Epoch.NONE;
  private EpochRuns log = EpochRuns.EMPTY;
  private long committed;

  /** The highest commit index in the events. It trails the owner's. */
  private long persistedCommitted;

  private long ownerCommitIndex;
  private long heldByAll;

  /** The end of the last append that was rejected for lack of capacity. Not persisted. */
  private LogPosition refusedEnd = LogPosition.ORIGIN;

  private ChunkEnd end = ChunkEnd.NONE;
  private boolean closed;

  public Snapshot snapshot() {
    return new Snapshot(self, info, promised, log, committed, end, closed);
  }

  /** Restores the state of a replica. Must come before all events. */
  public void apply(Snapshot snapshot) {
    self = snapshot.self();
    info = snapshot.info();
    promised = snapshot.promised();
    log = snapshot.log();
    committed = snapshot.committed();
    persistedCommitted = committed;
    end = snapshot.end();
    closed = snapshot.closed();
  }

  /** Restores the commit index that this replica knew for the same log before its actor stopped. */
  public void restoreCommitted(long index) {
    committed = Math.max(committed, index);
  }

  public boolean exists() {
    return info != null;
  }

  /** Whether this log belongs to a replica, or is new and may become its log. */
  public boolean isOrMayBe(ReplicaId replica) {
    return !exists() || self.equals(replica);
  }

  /**
   * Whether an owner of this epoch may delete the replica, which its chunk's state no longer lists.
   */
  public boolean mayBeDroppedBy(Epoch epoch) {
    return exists() && epoch.compareTo(promised) >= 0;
  }

  /** Returns null if the replica does not exist yet. */
  public ReplicaId self() {
    return self;
  }

  public ChunkInfo info() {
    return info;
  }

  public Epoch promised() {
    return promised;
  }

  public EpochRuns log() {
    return log;
  }

  /**
   * Returns the index up to which this replica knows its log to be committed. Not persisted: after
   * a restart, the owner sends it again.
   */
  public long committed() {
    return committed;
  }

  /**
   * Returns the index up to which this replica has ever known its log to be committed. An owner's
   * log can lack these entries only if the replicas that elected it have lost data unknowingly.
   */
  public long everCommitted() {
    return Math.max(committed, persistedCommitted);
  }

  /**
   * Returns the event that persists the commit index of an append without new entries, which an
   * owner sends when writes pause. Without it, a replica that restarts alone could not serve the
   * last entries, and a single rolled-back directory could hide their commit from an election.
   */
  public Optional<Event> commitEvent(Append append) {
    long index = committedBy(append);
    boolean isNeeded =
        follows(append) && log.holds(append.end()) && !end.isSealed() && index > persistedCommitted;
    return isNeeded ? Optional.of(new Appended(log.last(), List.of(), index)) : Optional.empty();
  }

  private static long committedBy(Append append) {
    return Math.min(append.end().index(), append.committed());
  }

  /**
   * Whether committed user entries may follow an index. A replica is quarantined rather than
   * deleted if its owner's log shares only the entries up to that index.
   */
  public boolean hasCommittedAfter(long index) {
    return index < everCommitted() && !(end.isSealed() && end.seal() <= index);
  }

  /** Returns the owner's commit index, as last received. Not persisted. */
  public long ownerCommitIndex() {
    return ownerCommitIndex;
  }

  /**
   * Returns an index up to which every replica that may ever receive appends holds the log. Not
   * persisted: after a restart, the owner sends it again.
   */
  public long heldByAll() {
    return heldByAll;
  }

  /** Returns the records that end the chunk; uncommitted ones may be truncated again. */
  public ChunkEnd end() {
    return end;
  }

  /** Whether the end is known to be committed. */
  public boolean isClosed() {
    return closed;
  }

  /**
   * Returns the event that closes this replica; empty if the replica is closed, or may not be yet.
   */
  public Optional<Event> closeEvent() {
    return !closed && end.isClosedBy(everCommitted())
        ? Optional.of(new Closed(end))
        : Optional.empty();
  }

  /** Returns the event that grants a claim; empty if the claim is refused, or granted already. */
  public Optional<Event> claimed(Claim claim) {
    return claim.epoch().compareTo(promised) > 0
        ? Optional.of(new Claimed(claim.replica(), claim.epoch(), claim.info()))
        : Optional.empty();
  }

  /** Returns the reply to a claim whose event is persisted. */
  public ClaimReply reply(Claim claim) {
    return exists() && claim.epoch().equals(promised)
        ? new Granted(promised, claim.round(), log, everCommitted(), end)
        : new ClaimRefused(claim.epoch(), promised);
  }

  /**
   * Returns the event that stores an append's new entries; empty if the append is refused, does not
   * match the log, or has no new entries.
   *
   * @throws DamagedEntryException if an entry is damaged. The append then counts as lost: it gets
   *     no reply, and the owner resends it
   */
  public Optional<Event> appended(Append append) {
    if (!follows(append) || !log.holds(append.previous())) {
      return Optional.empty();
    }
    if (!append.batches().stream().allMatch(Batch::isIntact)) {
      throw new DamagedEntryException(0, "checksum mismatch in " + append.batches());
    }
    long keep = append.previous().index();
    List<Batch> fresh = new ArrayList<>();
    for (Batch batch : append.batches()) {
      if (!fresh.isEmpty()) {
        fresh.add(batch);
        continue;
      }
      long known = knownIn(batch);
      keep = batch.first() + known - 1;
      if (known < batch.count()) {
        fresh.add(batch.from(keep + 1));
      }
    }
    if (fresh.isEmpty()) {
      return Optional.empty();
    }
    long protectedIndex = everCommitted();
    if (keep < protectedIndex) {
      throw new IllegalStateException(
          "an append would truncate entries that may be acknowledged, up to "
              + protectedIndex
              + ": "
              + append);
    }
    return Optional.of(new Appended(keep, fresh, committedBy(append)));
  }

  /** Returns how many entries at the start of a batch the log already has. */
  private long knownIn(Batch batch) {
    return log.holds(new LogPosition(batch.epoch(), batch.first()))
        ? Math.min(batch.last(), log.lastOfRunAt(batch.first())) - batch.first() + 1
        : 0;
  }

  /** Returns the reply to an append whose event is persisted, and updates the commit index. */
  public AppendReply reply(Append append, Capacity capacity) {
    if (!follows(append)) {
      return new AppendRefused(append.epoch(), promised);
    }
    ownerCommitIndex = append.committed();
    heldByAll = Math.max(heldByAll, append.heldByAll());
    if (!log.holds(append.end())) {
      return new Mismatch(append.epoch(), log);
    }
    long index = append.end().index();
    committed = Math.max(committed, Math.min(index, append.committed()));
    return new Accepted(append.epoch(), index, committed, capacity);
  }

  /** Records the owner's commit index from an append that was rejected for lack of capacity. */
  public void onRefused(Append append) {
    refusedEnd = append.end();
    if (follows(append)) {
      ownerCommitIndex = append.committed();
    }
  }

  /**
   * Whether the owner may be unable to commit until this replica accepts an append, if it is in
   * sync: the owner has not committed its barrier yet, or resends rejected entries that are still
   * uncommitted.
   */
  public boolean mayBlockCommit(Append append) {
    boolean isStillUncommitted =
        append.end().equals(refusedEnd) && append.committed() < refusedEnd.index();
    return append.committed() == 0 || isStillUncommitted;
  }

  /**
   * Whether the replica may stage or install a transferred log. Only an empty log is replaced, so
   * an installation is equivalent to one large append.
   */
  public boolean accepts(Protocol.Transfer transfer) {
    return exists() && !info.isTable() && transfer.epoch().equals(promised) && log.last() == 0;
  }

  /** Records the owner's commit index from a transfer that the replica {@link #accepts}. */
  public void onTransfer(Protocol.Transfer transfer) {
    ownerCommitIndex = transfer.log().last();
  }

  /**
   * Returns the status of a transfer that the replica does not accept. If the replica has entries,
   * the owner may have missed the reply to the installation.
   */
  public Protocol.TransferStatus transferRefusal() {
    return log.last() > 0 ? Protocol.TransferStatus.INSTALLED : Protocol.TransferStatus.DECLINED;
  }

  private boolean follows(Append append) {
    return exists() && append.epoch().equals(promised);
  }

  /** Applies a persisted event, also when the events are replayed. */
  public void apply(Event event) {
    if (event instanceof Claimed claimed) {
      apply(claimed);
    } else if (event instanceof Appended appended) {
      apply(appended);
    } else if (event instanceof Closed) {
      closed = true;
      committed = Math.max(committed, end.next());
    }
  }

  private void apply(Claimed claimed) {
    promised = claimed.epoch();
    if (!exists()) {
      self = claimed.replica();
      info = claimed.info();
    }
  }

  private void apply(Appended appended) {
    persistedCommitted = Math.max(persistedCommitted, appended.committed());
    log = log.upTo(appended.keep());
    end = end.upTo(appended.keep());

    for (Batch batch : appended.batches()) {
      log = log.plus(batch.epoch(), batch.count());

      end = end.with(batch);
    }
  }
}
