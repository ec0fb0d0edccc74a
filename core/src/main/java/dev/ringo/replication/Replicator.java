package dev.ringo.replication;

import dev.ringo.replication.Protocol.Accepted;
import dev.ringo.replication.Protocol.Append;
import dev.ringo.replication.Protocol.AppendRefused;
import dev.ringo.replication.Protocol.AppendReply;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.ClaimRefused;
import dev.ringo.replication.Protocol.ClaimReply;
import dev.ringo.replication.Protocol.Confirm;
import dev.ringo.replication.Protocol.Confirmed;
import dev.ringo.replication.Protocol.Granted;
import dev.ringo.replication.Protocol.Mismatch;
import dev.ringo.replication.Protocol.ReplicaGone;
import dev.ringo.replication.Protocol.StoreFull;
import java.util.ArrayList;
import java.util.List;

/**
 * Replicates the owner's log to one replica: claims the replica, finds where its log diverges from
 * the owner's, and appends from there. One batch is in flight while the next one is collected.
 * Entries that are no longer queued are fetched from another replica.
 *
 * <pre>
 *   CLAIMING ──granted, begun──> REPLICATING ──replica forgot the epoch──> CLAIMING
 * </pre>
 *
 * <p>Pure, without a clock: {@link #tick} is called at a fixed period, and resends unanswered
 * requests. Not thread-safe.
 */
public final class Replicator {

  /** The effects of a replicator. An effect must not call back into the replicator. */
  public interface Effects {
    void claim(Claim claim);

    void append(Append append);

    void confirm(Confirm confirm);

    /**
     * Requests the entries from an index on from another replica; {@link #onFetched} receives the
     * reply.
     */
    void fetch(long from);

    void granted(Granted granted);

    /** Reports that the replica is lost permanently. */
    void gone();

    /** Reports that the replica has failed, until it grants again. */
    void damaged();

    /** Reports that the replica follows a higher epoch: this ownership is over. */
    void refused(Epoch promised);

    /**
     * Reports how far the replica is known to have persisted the log, and its capacity. It is not
     * known after a restart until the replica grants again.
     */
    void matched(long index, Capacity capacity);

    /** Reports that the replica still followed this epoch after a round began. */
    void confirmed(long round);
  }

  /**
   * Size limits of a replicator.
   *
   * @param batchBytes approximate size of an append, which always has at least one entry
   * @param queueBytes size of the queue for a busy replica; committed entries beyond it are fetched
   *     from another replica later
   */
  public record Limits(int batchBytes, int queueBytes) {}

  /** Each multiple of this append size adds one tick to the maximum retry backoff. */
  private static final int BYTES_PER_TICK = 64 * 1024;

  private static final int MAX_BACKOFF_TICKS = 8;

  private static final int MAX_STALE_MISMATCHES = 3;
  private static final int RESENDS_BEFORE_REFETCH = 16;

  private Claim claim;
  private final Limits limits;
  private final Effects effects;

  private Granted granted;

  /** The owner's log, once it is known. */
  private EpochRuns log;

  private final ReplicationQueue queue = new ReplicationQueue();

  /** The replica's log equals the owner's up to this index. */
  private long match;

  /** The first index that is not sent yet; always above {@code match}. */
  private long next;

  /** The number of replies that contradicted {@code match} since it was last checked. */
  private int staleMismatches;

  private Append inFlight;
  private boolean fetching;

  /** The ticks until the append or fetch is resent, and between its last two resends. */
  private long ticksLeft;

  private long backoff;
  private int resends;

  /** The size of the last append, also used as the estimated size of a fetch reply. */
  private long sentBytes;

  /** What the replica last reported. It is polled while it is full. */
  private Capacity capacity = Capacity.ALL;

  private long committed;

  private long heldByAll;

  /** The replica has no value that was deleted up to this index. See {@link Ownership#liveUpTo}. */
  private long liveUpTo;

  /** The index whose commit closes the chunk; 0 unless this ownership has appended it. */
  private long closesAt;

  /** The commit index that the replica last reported. */
  private long reportedCommitted;

  private long round;
  private long confirmedRound;

  public Replicator(Claim claim, Limits limits, Effects effects) {
    this.claim = claim;
    this.limits = limits;
    this.effects = effects;
  }

  public void start() {
    effects.claim(claim);
  }

  /** Starts replicating the owner's log, which is now known. */
  public void begin(EpochRuns ownerLog) {
    log = ownerLog;
    findMatch();
  }

  /**
   * Adds entries at the end of the owner's log. Entries that come before {@link #begin}, whose log
   * includes them, stay queued: they may not be on any other replica yet.
   */
  public void offer(Batch batch) {
    if (batch.kind() == Batch.Kind.NEXT) {
      closesAt = batch.first();
    }
    queue.add(batch);
    trimQueue();
    if (log != null) {
      log = log.plus(batch.epoch(), batch.count());
      pump();
    }
  }

  /** Drops only committed entries: another replica is sure to have them. */
  private void trimQueue() {
    queue.trim(limits.queueBytes(), committed);
  }

  public void committed(long index) {
    boolean closes = committed < closesAt && closesAt <= Math.min(index, match);
    committed = Math.max(committed, index);
    trimQueue();
    if (closes && granted != null && inFlight == null && !fetching) {
      // No append follows that would carry the commit index, and readers wait for closed replicas.
      next = match + 1;
      send(List.of());
    }
  }

  public void heldByAll(long index) {
    heldByAll = Math.max(heldByAll, index);
  }

  void liveUpTo(long index) {
    liveUpTo = index;
  }

  /** Asks the replica whether it still follows this epoch. */
  public void confirm(long newRound) {
    round = newRound;
    if (granted != null) {
      effects.confirm(new Confirm(claim.epoch(), round));
    }
  }

  /** Whether a grant answers the open claim. Appends must go only to the process that sent it. */
  public boolean expects(Granted grant) {
    return granted == null && grant.epoch().equals(claim.epoch()) && grant.round() == claim.round();
  }

  public void onReply(ClaimReply reply) {
    if (reply instanceof ClaimRefused refused) {
      if (refused.promised().compareTo(claim.epoch()) > 0) {
        effects.refused(refused.promised());
      }
    } else if (reply instanceof ReplicaGone gone && gone.claimed().equals(claim.epoch())) {
      effects.gone();
    } else if (granted == null && reply.equals(new Protocol.ReplicaDamaged(claim.epoch()))) {
      effects.damaged();
    } else if (reply instanceof Granted grant && expects(grant)) {
      long retainedIndex = log == null ? match : Math.min(match, log.commonWith(grant.log()));
      if (retainedIndex < match) {
        // While it caught up again, the next owner could take it for complete.
        effects.gone();
        return;
      }

      granted = grant;
      // A restarted replica serves reads only after an owner has sent the commit index again.
      reportedCommitted = claim.round() == 0 ? grant.committed() : 0;
      effects.granted(grant);
      if (confirmedRound < round) {
        effects.confirm(new Confirm(claim.epoch(), round));
      }
      findMatch();
    }
  }

  private void findMatch() {
    if (granted == null || log == null) {
      return;
    }
    long common = log.commonWith(granted.log());
    match = Math.max(match, common);
    next = match + 1;
    effects.matched(match, Capacity.ALL);
    pump();
    if (claim.isLearner() && match > 0 && inFlight == null && !fetching) {
      // No append follows a transfer, and the replica needs the commit index to close.
      send(List.of());
    }
  }

  public void onReply(AppendReply reply) {
    if (reply instanceof Accepted accepted) {
      accepted(accepted);
    } else if (reply instanceof Mismatch mismatch) {
      onMismatch(mismatch);
    } else if (reply instanceof AppendRefused refused) {
      refused(refused);
    } else if (reply instanceof StoreFull storeFull
        && granted != null
        && storeFull.epoch().equals(claim.epoch())) {
      capacity = Capacity.NONE;
      effects.matched(match, capacity);
    }
  }

  private void accepted(Accepted accepted) {
    if (granted == null || !accepted.epoch().equals(claim.epoch())) {
      return;
    }
    match = Math.max(match, accepted.index());
    if (match >= next) {
      next = match + 1;
      // A late reply to an earlier append: the replica has the entries that are being fetched.
      fetching = false;
    }
    if (inFlight != null && inFlight.end().index() <= match) {
      inFlight = null;
      resetRetryTimer();
    }
    capacity = accepted.capacity();
    reportedCommitted = accepted.committed();
    effects.matched(match, capacity);
    pump();
  }

  private void onMismatch(Mismatch mismatch) {
    long common = log == null ? -1 : log.commonWith(mismatch.log());
    if (!mismatch.epoch().equals(claim.epoch())) {
      return;
    } else if (common < match) {
      // Either the reply is late, or the replica has lost entries. Only a new grant can tell.
      if (++staleMismatches >= MAX_STALE_MISMATCHES) {
        staleMismatches = 0;
        onRestarted();
      }
      return;
    }
    match = common;
    requeueInFlight();
  }

  private void refused(AppendRefused refused) {
    if (!refused.asked().equals(claim.epoch())) {
      return;
    }
    if (refused.promised().compareTo(claim.epoch()) > 0) {
      effects.refused(refused.promised());
    } else {
      onRestarted();
    }
  }

  /** Claims the replica again after its restart, which may have lost requests in flight. */
  public void onRestarted() {
    if (granted != null) {
      granted = null;
      fetching = false;
      // The replica may take long to read its file, or fail to. Reads must not wait for it.
      effects.matched(0, capacity);
      requeueInFlight();
      claim = claim.nextRound();
      effects.claim(claim);
    }
  }

  /** Returns entries in flight to the queue: they may not be on any other replica yet. */
  private void requeueInFlight() {
    if (inFlight != null) {
      queue.requeue(inFlight.batches());
      inFlight = null;
    }
    next = match + 1;
    pump();
  }

  public void onReply(Confirmed confirmed) {
    int order = confirmed.promised().compareTo(claim.epoch());
    if (order > 0) {
      effects.refused(confirmed.promised());
    } else if (order == 0 && confirmed.round() > confirmedRound) {
      confirmedRound = confirmed.round();
      effects.confirmed(confirmedRound);
    }
  }

  /**
   * Handles the reply to {@link Effects#fetch}; empty if no replica had the entries. Damaged
   * entries are fetched again, as the replica would never accept them.
   */
  public void onFetched(List<Batch> batches) {
    boolean isExpected = fetching && inFlight == null && granted != null && !batches.isEmpty();
    if (!isExpected
        || batches.get(0).first() > next
        || batches.get(batches.size() - 1).last() < next
        || !batches.stream().allMatch(batch -> isInLog(batch) && batch.isIntact())) {
      return;
    }
    if (batches.stream().anyMatch(this::omitsNeededTombstones)) {
      effects.gone();
      return;
    }
    fetching = false;
    List<Batch> fresh = new ArrayList<>();
    for (Batch batch : batches) {
      if (batch.last() >= next) {
        fresh.add(batch.from(Math.max(batch.first(), next)));
      }
    }
    send(fresh);
  }

  /** A source may have been rolled back, or truncated by a later owner. */
  private boolean isInLog(Batch batch) {
    return log.holds(new LogPosition(batch.epoch(), batch.last()));
  }

  /**
   * Whether a batch would leave deleted keys in the replica, which has lagged for too long or was
   * rolled back.
   */
  private boolean omitsNeededTombstones(Batch batch) {
    return batch.kind() == Batch.Kind.COMPACTED
        && CompactedSpan.of(batch).droppedUpTo() > Math.max(next - 1, liveUpTo);
  }

  /** Whether a reply belongs to a transfer that this replicator is waiting for. */
  boolean expects(Protocol.Transferred reply) {
    return fetching && next == 1 && reply.epoch().equals(claim.epoch());
  }

  /** Continues after a step of a transfer, which the owner started in place of a fetch. */
  void onTransferred(Protocol.TransferStatus status) {
    if (status == Protocol.TransferStatus.INSTALLED) {
      onRestarted();
    } else if (status == Protocol.TransferStatus.WAITING) {
      ticksLeft = 1;
    } else {
      resetRetryTimer();
      effects.fetch(next);
    }
  }

  private void pump() {
    if (inFlight != null || granted == null || log == null || next > log.last()) {
      return;
    }
    List<Batch> batches = queue.take(next, limits.batchBytes());
    if (!batches.isEmpty()) {
      send(batches);
    } else if (!fetching) {
      fetching = true;
      resetRetryTimer();
      effects.fetch(next);
    }
  }

  private void send(List<Batch> batches) {
    inFlight = new Append(claim.epoch(), log.positionAt(next - 1), batches, committed, heldByAll);
    next = inFlight.end().index() + 1;
    resetRetryTimer();
    sentBytes = Batch.sizeOf(batches);
    effects.append(inFlight);
  }

  private void resetRetryTimer() {
    ticksLeft = 2;
    backoff = 1;
    resends = 0;
  }

  /** Whether {@link #tick} must be called. */
  public boolean isWaiting() {
    return granted == null
        || inFlight != null
        || fetching
        || capacity.isFull()
        || confirmedRound < round
        || reportedCommitted < Math.min(committed, match);
  }

  /**
   * Resends unanswered requests. Must be called at a fixed period, at least while {@link
   * #isWaiting}.
   */
  public void tick() {
    if (granted == null) {
      effects.claim(claim);
      return;
    }
    if (confirmedRound < round) {
      effects.confirm(new Confirm(claim.epoch(), round));
    }
    if (inFlight == null && !fetching) {
      if (log != null && (capacity.isFull() || reportedCommitted < Math.min(committed, match))) {
        next = match + 1;
        send(List.of());
      }
    } else if (--ticksLeft <= 0) {
      // Resending large appends on every tick would keep a slow network congested.
      backoff = Math.min(2 * backoff, Math.min(1 + sentBytes / BYTES_PER_TICK, MAX_BACKOFF_TICKS));
      ticksLeft = backoff;
      if (inFlight != null) {
        resend();
      } else {
        effects.fetch(next);
      }
    }
  }

  private void resend() {
    if (++resends > RESENDS_BEFORE_REFETCH
        && !inFlight.batches().isEmpty()
        && inFlight.end().index() <= committed) {
      // The other replicas may have compacted these entries, and deleted their blobs.
      inFlight = null;
      queue.trim(0, committed);
      next = match + 1;
      pump();
    } else {
      // The commit index tells a full replica whether the others have done without it.
      inFlight =
          new Append(claim.epoch(), inFlight.previous(), inFlight.batches(), committed, heldByAll);
      effects.append(inFlight);
    }
  }
}
