package dev.ringo.replication;

import dev.ringo.format.ExternalValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The hand-in of entries from copies that a forced recovery gave up and that came back. Copies are
 * read one at a time, page by page; each report of a copy's node resumes this. Entries that a
 * sealed chunk lacks are put into the domain's next chunks. Large values go ahead of their entries.
 * An entry whose value most copies cannot get is skipped and retried later, and the returned copy
 * is kept.
 *
 * <p>Pure; one thread at a time.
 */
public final class HandIn {

  /** The requests of a hand-in to other nodes. Each is answered under its number, or not at all. */
  public interface Effects {

    /** Returns the elapsed time, in the caller's unit. */
    long now();

    /** Whether the owner can look up old entries of its log, as the hand-in of a copy requires. */
    boolean canTell(ReplicaId returned);

    /**
     * Requests a copy's entries between two indexes; {@link #fetched} takes the answer. Returns
     * false if the copy's node is unknown now.
     */
    boolean fetch(long request, ReplicaId copy, long from, long to);

    /** Returns the number of the domain's next chunk that has not expired. */
    default long chunkAfter(long chunk) {
      return chunk + 1;
    }

    /** Puts entries into another chunk of the domain; {@link #answered} takes the answer. */
    void put(long request, long chunk, byte[] entries);

    /**
     * Copies values from the node of a returned copy to most copies of a chunk. {@link #brought}
     * takes the answer, which always comes.
     */
    void bring(long request, long chunk, ReplicaId from, List<ExternalValue> values);
  }

  /**
   * Missing entries on their way to this chunk or, if this chunk is sealed, to a later one.
   *
   * @param through the last index of their batch in the copy's log
   */
  private record Move(long chunk, long through, Entries entries) {}

  /**
   * The outcome for a copy whose log was read to its end.
   *
   * @param last index in the copy's log
   * @param storedUpTo the index in the owner's log up to which the copy's entries are stored
   * @param isAnyLeft whether entries were skipped for now
   */
  private record Outcome(long last, long storedUpTo, boolean isAnyLeft) {}

  /** The end of a pause before the next attempt with a copy, and the length of the pause. */
  private record Pause(long until, long length) {}

  /** The timeout of a request that is always answered. */
  private static final long ALWAYS = Long.MAX_VALUE / 2;

  /** The longest pause of a copy, as a multiple of its first one. */
  private static final int LONGEST_PAUSE = 8;

  private final ChunkInfo info;
  private final Ownership ownership;
  private final Appender appender;
  private final long answerWithin;
  private final Effects effects;

  /** The copy that is being handed in; null if there is none. */
  private ReplicaId copy;

  /** The next index to read in the copy's log, and its last index. */
  private long next;

  private long last;

  /** The index in the owner's log up to which the copy's entries are stored. */
  private long storedUpTo;

  /** Whether entries of the copy were skipped for now. */
  private boolean isAnyLeft;

  private Move move;

  /** The number of the last request. */
  private long request;

  private boolean isAwaited;

  /** The time when the open request expires; other copies wait until then too. */
  private long busyUntil;

  /** The outcomes of copies, kept until their nodes report again. */
  private final Map<ReplicaId, Outcome> outcomes = new HashMap<>();

  /** The pauses of copies that did not answer, or whose entries were skipped in part. */
  private final Map<ReplicaId, Pause> pauses = new HashMap<>();

  /**
   * Creates the hand-in of a new ownership.
   *
   * @param firstRequest a random number, so that answers to other ownerships are not accepted
   * @param answerWithin the timeout of a request, and the first pause of a copy that does not
   *     answer
   */
  public HandIn(
      ChunkInfo info,
      Ownership ownership,
      Appender appender,
      long firstRequest,
      long answerWithin,
      Effects effects) {
    this.info = info;
    this.ownership = ownership;
    this.appender = appender;
    this.request = firstRequest;
    this.answerWithin = answerWithin;
    this.effects = effects;
    this.busyUntil = effects.now();
  }

  /**
   * Handles the report of a node whose copy is out of date, or in no list any more.
   *
   * @param promised the epoch that the copy follows
   * @param log of the copy
   * @param forced the last forced recovery in that log
   * @return whether the copy may be dropped: all its entries are stored
   */
  public boolean mayDrop(ReplicaId returned, Epoch promised, EpochRuns log, LogPosition forced) {
    return ownership.mayDrop(
        returned, promised, log, forced, () -> !info.isTable() && goOn(returned, log));
  }

  /** Continues the hand-in of a copy. Returns whether all its entries are stored. */
  private boolean goOn(ReplicaId returned, EpochRuns log) {
    if (isBusy()) {
      return false;
    }
    if (isAwaited) {
      // A node that does not answer must not block the other copies.
      isAwaited = false;
      pause(copy);
    }
    // A copy that cannot be handed in yet must not block the copy that it waits for.
    Pause pause = pauses.get(returned);
    if ((pause != null && effects.now() - pause.until() < 0) || !effects.canTell(returned)) {
      return false;
    }
    Outcome outcome = outcomes.get(returned);
    if (outcome == null || log.last() > outcome.last()) {
      takeOver(returned, log);
      outcome = outcomes.get(returned);
    }
    if (outcome == null || outcome.storedUpTo() > ownership.committed()) {
      return false;
    }
    if (outcome.isAnyLeft()) {
      outcomes.remove(returned);
      pause(returned);
      return false;
    }
    pauses.remove(returned);
    return true;
  }

  /** Starts or continues the hand-in of a copy. */
  private void takeOver(ReplicaId returned, EpochRuns log) {
    if (!returned.equals(copy) || log.last() > last) {
      outcomes.remove(returned);
      copy = returned;
      next = ownership.log().commonWith(log) + 1;
      last = log.last();
      storedUpTo = 0;
      isAnyLeft = false;
    }
    fetch();
  }

  private void pause(ReplicaId returned) {
    Pause before = pauses.get(returned);
    long length =
        before == null ? answerWithin : Math.min(2 * before.length(), LONGEST_PAUSE * answerWithin);
    pauses.put(returned, new Pause(effects.now() + length, length));
  }

  /** Whether the next request has to wait for an answer, or for the end of a {@link #rest}. */
  public boolean isBusy() {
    return effects.now() - busyUntil < 0;
  }

  /** Sends no requests for some time: the owner does not know its newest entries yet. */
  public void rest(long time) {
    isAwaited = false;
    busyUntil = effects.now() + time;
  }

  private long ask(long timeout) {
    isAwaited = true;
    busyUntil = effects.now() + timeout;
    return ++request;
  }

  /** Whether this is the first answer to the last request, and can be used. */
  private boolean accepts(long number) {
    if (number != request) {
      return false;
    }
    request++;
    rest(0);
    return copy != null && effects.canTell(copy);
  }

  private void fetch() {
    if (next > last) {
      outcomes.put(copy, new Outcome(last, storedUpTo, isAnyLeft));
      copy = null;
    } else if (!effects.fetch(ask(answerWithin), copy, next, last)) {
      rest(0);
    }
  }

  /** Takes a page of the copy's log, and stores the entries that are missing. */
  public void fetched(long number, List<Batch> batches) {
    if (!accepts(number)) {
      return;
    }
    for (Batch batch : batches) {
      if (batch.first() != next) {
        return;
      }
      if (batch.kind() == Batch.Kind.DATA) {
        Entries missing = Entries.in(appender.missing(batch.bytes()));
        if (!missing.isEmpty()) {
          // Entries that a sealed chunk lacks go to the next ones, which know their own entries.
          long to = ownership.isSealed() ? effects.chunkAfter(info.number()) : info.number();
          send(new Move(to, batch.last(), missing));
          return;
        }
      }
      taken(batch.last());
    }
    fetch();
  }

  /** Records that all entries up to an index of the copy's log are stored here or elsewhere. */
  private void taken(long through) {
    next = Math.max(next, through + 1);
    storedUpTo = ownership.log().last();
  }

  /** Sends values ahead: an entry whose value is unavailable would block all entries after it. */
  private void send(Move newMove) {
    move = newMove;
    List<ExternalValue> values = move.entries().values();
    if (values.isEmpty()) {
      putEntries();
    } else {
      effects.bring(ask(ALWAYS), move.chunk(), copy, values);
    }
  }

  /**
   * Puts the entries whose values have been brought.
   *
   * @param left names of values that could not be brought, whose entries are skipped for now
   */
  public void brought(long number, Set<String> left) {
    if (accepts(number)) {
      isAnyLeft |= !left.isEmpty();
      move = new Move(move.chunk(), move.through(), move.entries().without(left));
      putEntries();
    }
  }

  private void putEntries() {
    if (move.entries().isEmpty()) {
      sent();
    } else if (move.chunk() > info.number()) {
      effects.put(ask(answerWithin), move.chunk(), move.entries().bytes());
    } else if (ownership.isSealed()) {
      // Sealed meanwhile: the page is read again, for the next chunk.
      fetch();
    } else if (appender.handIn(move.entries().bytes())) {
      sent();
    }
  }

  private void sent() {
    taken(move.through());
    fetch();
  }

  /**
   * Handles the answer of another chunk. If it refuses entries for now, they are put again when the
   * copy's node reports again.
   *
   * @param statuses of the entries, or one for all
   */
  public void answered(long number, PutStatus[] statuses) {
    if (!accepts(number)) {
      return;
    }
    List<byte[]> left = new ArrayList<>();
    List<byte[]> put = move.entries().each();
    for (int i = 0; i < put.size(); i++) {
      PutStatus status = statuses[statuses.length == 1 ? 0 : i];
      if (status == PutStatus.SEALED) {
        left.add(put.get(i));
      } else if (status != PutStatus.STORED) {
        return;
      }
    }
    if (left.isEmpty()) {
      sent();
    } else {
      send(new Move(effects.chunkAfter(move.chunk()), move.through(), new Entries(left)));
    }
  }
}
