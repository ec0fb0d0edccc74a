package dev.ringo.replication;

import dev.ringo.format.BlobRef;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Merges the divergent logs of replicas that were forgotten in a forced recovery and have returned.
 * Replicas are read one at a time, page by page; each report from a replica's node resumes the
 * merge. Entries missing from a sealed chunk are put into the domain's later chunks. Blobs are
 * transferred before their entries. If a majority cannot get an entry's blob, the entry is skipped
 * and retried later, and the returned replica is kept.
 *
 * <p>Pure; not thread-safe.
 */
public final class DivergentLogMerge {

  /**
   * The merge's requests to other nodes. A reply carries the request's id, and may never arrive.
   */
  public interface Effects {

    /** Returns the elapsed time, in the caller's unit. */
    long now();

    /** Whether the owner can look up old entries of its log, as merging a replica requires. */
    boolean canDeduplicate(ReplicaId returned);

    /**
     * Requests a replica's entries between two indexes; {@link #onFetched} receives the reply.
     * Returns false if the replica's node is unknown now.
     */
    boolean fetch(long request, ReplicaId replica, long from, long to);

    /** Returns the number of the domain's next chunk that has not expired. */
    default long chunkAfter(long chunk) {
      return chunk + 1;
    }

    /** Puts entries into another chunk of the domain; {@link #onPutReply} receives the reply. */
    void put(long request, long chunk, byte[] entries);

    /**
     * Copies blobs from a returned replica's node to a majority of a chunk's replicas. {@link
     * #onBlobsTransferred} receives the reply, which always arrives.
     */
    void transferBlobs(long request, long chunk, ReplicaId from, List<BlobRef> blobs);
  }

  /**
   * Missing entries on their way to this chunk or, if this chunk is sealed, to a later one.
   *
   * @param through the last index of their batch in the replica's log
   */
  private record Move(long chunk, long through, Entries entries) {}

  /**
   * The outcome for a replica whose log was read to its end.
   *
   * @param last index in the replica's log
   * @param storedUpTo the index in the owner's log up to which the replica's entries are stored
   * @param hasSkipped whether entries were skipped for now
   */
  private record Outcome(long last, long storedUpTo, boolean hasSkipped) {}

  /** The deadline and length of the backoff before a replica is retried. */
  private record Backoff(long until, long length) {}

  /** The timeout of a request that is always answered. */
  private static final long NO_TIMEOUT = Long.MAX_VALUE / 2;

  /** The maximum backoff, as a multiple of the first. */
  private static final int MAX_BACKOFF_FACTOR = 8;

  /** The value of {@code last} while the owner's log is read instead of the replica's. */
  private static final long READS_BARRIER = -1;

  private final ChunkInfo info;
  private final Ownership ownership;
  private final Appender appender;
  private final long requestTimeout;
  private final Effects effects;

  /** The replica that is being merged; null if there is none. */
  private ReplicaId replica;

  /** The next index to read in the replica's log, and its last index. */
  private long next;

  private long last;

  /** The index in the owner's log up to which the replica's entries are stored. */
  private long storedUpTo;

  /** Whether entries of the replica were skipped for now. */
  private boolean hasSkipped;

  private Move move;
  private int barrierReads;

  /** The id of the last request. */
  private long request;

  private boolean isAwaited;

  /** The time when the in-flight request times out; other replicas wait until then too. */
  private long busyUntil;

  /** The outcomes of replicas, kept until their nodes report again. */
  private final Map<ReplicaId, Outcome> outcomes = new HashMap<>();

  /** The backoffs of replicas that did not answer, or whose entries were skipped in part. */
  private final Map<ReplicaId, Backoff> backoffs = new HashMap<>();

  /**
   * Creates the merge of a new ownership.
   *
   * @param firstRequest a random number, so that replies to other ownerships are not accepted
   * @param requestTimeout the timeout of a request, and the initial backoff of a replica that does
   *     not answer
   */
  public DivergentLogMerge(
      ChunkInfo info,
      Ownership ownership,
      Appender appender,
      long firstRequest,
      long requestTimeout,
      Effects effects) {
    this.info = info;
    this.ownership = ownership;
    this.appender = appender;
    this.request = firstRequest;
    this.requestTimeout = requestTimeout;
    this.effects = effects;
    this.busyUntil = effects.now();
  }

  /**
   * Handles the report of a node whose replica is out of date, or no longer in any replica set.
   *
   * @param promised the epoch that the replica follows
   * @param log of the replica
   * @param forced the last forced recovery in that log
   * @return whether the replica may be dropped: all its entries are stored
   */
  public boolean mayDrop(ReplicaId returned, Epoch promised, EpochRuns log, LogPosition forced) {
    return ownership.mayDrop(
        returned, promised, log, forced, () -> !info.isTable() && resume(returned, log));
  }

  /** Continues merging a replica. Returns whether all its entries are stored. */
  private boolean resume(ReplicaId returned, EpochRuns log) {
    if (isBusy()) {
      return false;
    }
    if (isAwaited) {
      // A node that does not answer must not block the other replicas.
      isAwaited = false;
      backoff(replica);
    }
    // A replica that cannot be merged yet must not block the replica that it waits for.
    Backoff backoff = backoffs.get(returned);
    if ((backoff != null && effects.now() - backoff.until() < 0)
        || !effects.canDeduplicate(returned)) {
      return false;
    }
    Optional<Long> barrier = ownership.barrierToRead(log);
    if (barrier.isPresent()) {
      fetchBarrier(returned, barrier.get());
      return false;
    }
    Outcome outcome = outcomes.get(returned);
    if (outcome == null || log.last() > outcome.last()) {
      merge(returned, log);
      outcome = outcomes.get(returned);
    }
    if (outcome == null || outcome.storedUpTo() > ownership.committed()) {
      return false;
    }
    if (outcome.hasSkipped()) {
      outcomes.remove(returned);
      backoff(returned);
      return false;
    }
    backoffs.remove(returned);
    return true;
  }

  /** Reads a barrier from any current replica. The next report then drops or merges the log. */
  private void fetchBarrier(ReplicaId returned, long index) {
    List<ReplicaId> holders = ownership.holding(index);
    if (!holders.isEmpty()) {
      ReplicaId holder = holders.get(Math.floorMod(barrierReads++, holders.size()));
      replica = returned;
      last = READS_BARRIER;
      if (!effects.fetch(beginRequest(requestTimeout), holder, index, index)) {
        pauseFor(0);
      }
    }
  }

  /** Starts or continues merging a replica. */
  private void merge(ReplicaId returned, EpochRuns log) {
    if (!returned.equals(replica) || log.last() > last) {
      outcomes.remove(returned);
      replica = returned;
      next = ownership.log().commonWith(log) + 1;
      last = log.last();
      storedUpTo = 0;
      hasSkipped = false;
    }
    fetch();
  }

  private void backoff(ReplicaId returned) {
    Backoff before = backoffs.get(returned);
    long length =
        before == null
            ? requestTimeout
            : Math.min(2 * before.length(), MAX_BACKOFF_FACTOR * requestTimeout);
    backoffs.put(returned, new Backoff(effects.now() + length, length));
  }

  /** Whether the next request must wait for a reply, or for a {@link #pauseFor} to end. */
  public boolean isBusy() {
    return effects.now() - busyUntil < 0;
  }

  /** Sends no requests for some time: the owner does not know its newest entries yet. */
  public void pauseFor(long time) {
    isAwaited = false;
    busyUntil = effects.now() + time;
  }

  private long beginRequest(long timeout) {
    isAwaited = true;
    busyUntil = effects.now() + timeout;
    return ++request;
  }

  /** Whether this is the first reply to the last request, and can be used. */
  private boolean accepts(long requestId) {
    if (requestId != request) {
      return false;
    }
    request++;
    pauseFor(0);
    return replica != null && effects.canDeduplicate(replica);
  }

  private void fetch() {
    if (next > last) {
      outcomes.put(replica, new Outcome(last, storedUpTo, hasSkipped));
      replica = null;
    } else if (!effects.fetch(beginRequest(requestTimeout), replica, next, last)) {
      pauseFor(0);
    }
  }

  /** Handles a page of the replica's log, and stores the entries that are missing. */
  public void onFetched(long requestId, List<Batch> batches) {
    if (!accepts(requestId)) {
      return;
    }
    if (last == READS_BARRIER) {
      batches.forEach(ownership::onBarrierRead);
      return;
    }
    for (Batch batch : batches) {
      if (batch.first() != next) {
        return;
      }
      if (batch.kind() == Batch.Kind.DATA) {
        Entries missing = Entries.split(appender.missing(batch.bytes()));
        if (!missing.isEmpty()) {
          // Entries missing from a sealed chunk go to later chunks, which deduplicate them.
          long to = ownership.isSealed() ? effects.chunkAfter(info.number()) : info.number();
          send(new Move(to, batch.last(), missing));
          return;
        }
      }
      markMerged(batch.last());
    }
    fetch();
  }

  /** Records that all entries up to an index of the replica's log are stored here or elsewhere. */
  private void markMerged(long through) {
    next = Math.max(next, through + 1);
    storedUpTo = ownership.log().last();
  }

  /** Transfers blobs first: an entry whose blob is unavailable would block all later entries. */
  private void send(Move newMove) {
    move = newMove;
    List<BlobRef> blobs = move.entries().blobs();
    if (blobs.isEmpty()) {
      putEntries();
    } else {
      effects.transferBlobs(beginRequest(NO_TIMEOUT), move.chunk(), replica, blobs);
    }
  }

  /**
   * Puts the entries whose blobs have been transferred.
   *
   * @param remaining names of blobs that could not be transferred, whose entries are skipped for
   *     now
   */
  public void onBlobsTransferred(long requestId, Set<String> remaining) {
    if (accepts(requestId)) {
      hasSkipped |= !remaining.isEmpty();
      move = new Move(move.chunk(), move.through(), move.entries().without(remaining));
      putEntries();
    }
  }

  private void putEntries() {
    if (move.entries().isEmpty()) {
      onSent();
    } else if (move.chunk() > info.number()) {
      effects.put(beginRequest(requestTimeout), move.chunk(), move.entries().bytes());
    } else if (ownership.isSealed()) {
      // Sealed meanwhile: the page is read again, for the next chunk.
      fetch();
    } else if (appender.merge(move.entries().bytes())) {
      onSent();
    }
  }

  private void onSent() {
    markMerged(move.through());
    fetch();
  }

  /**
   * Handles the reply of another chunk. If it refuses entries for now, they are put again when the
   * replica's node reports again.
   *
   * @param statuses of the entries, or one for all
   */
  public void onPutReply(long requestId, PutStatus[] statuses) {
    if (!accepts(requestId)) {
      return;
    }
    List<byte[]> remaining = new ArrayList<>();
    List<byte[]> put = move.entries().each();
    for (int i = 0; i < put.size(); i++) {
      PutStatus status = statuses[statuses.length == 1 ? 0 : i];
      if (status == PutStatus.SEALED) {
        remaining.add(put.get(i));
      } else if (status != PutStatus.STORED) {
        return;
      }
    }
    if (remaining.isEmpty()) {
      onSent();
    } else {
      send(new Move(effects.chunkAfter(move.chunk()), move.through(), new Entries(remaining)));
    }
  }
}
