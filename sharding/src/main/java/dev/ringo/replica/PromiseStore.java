package dev.ringo.replica;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.memory.Promises;
import dev.ringo.replica.memory.Promises.Fact;
import dev.ringo.replication.ChunkInfo;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * A node's promises, in the Paxos sense: its reservations and epoch grants. With a ledger, each is
 * persisted before any reply depends on it. Not thread-safe.
 */
final class PromiseStore {

  /** Maximum number of promises that wait for the disk. Owners without a reply ask again. */
  private static final int MAX_WAITING = 2_000;

  /**
   * Maximum number of promises in one write. The ledger gets the next ones after it: Akka drops
   * requests if a persistent actor has too many.
   */
  private static final int MAX_BATCH_SIZE = 1_000;

  /**
   * Number of earlier chunks whose records are discarded along with a deleted chunk's, in case they
   * had moved.
   */
  private static final int MAX_EARLIER_CHUNKS = 1_000;

  private record Pending(Fact fact, Runnable callback) {}

  private final Promises promises;

  /** The ledger on disk; empty if the node stores its replicas in memory. */
  private final Optional<ActorRef<PromiseLedger.Command>> ledger;

  /** Whether the promises from before this start are known. */
  private boolean isLoaded;

  /** Callbacks to run once a promise is persisted, in order. */
  private final Map<Long, Pending> waiting = new LinkedHashMap<>();

  /** Promises whose callback ran before they were persisted. */
  private final Map<Long, Fact> late = new LinkedHashMap<>();

  private long lastSequence;

  /** The last sequence number of the write in flight; 0 if there is none. */
  private long writing;

  PromiseStore(Promises promises, Optional<ActorRef<PromiseLedger.Command>> ledger) {
    this.promises = promises;
    this.ledger = ledger;
    isLoaded = ledger.isEmpty();
  }

  Promises promises() {
    return promises;
  }

  boolean isLoaded() {
    return isLoaded;
  }

  /** Whether the node has loaded its promises and can queue more. If not, it must not reply. */
  boolean canPromise() {
    return isLoaded && waiting.size() < MAX_WAITING;
  }

  /**
   * Records a promise and runs the callback once it is persisted.
   *
   * @return the promise's sequence number, for {@link #continueWithoutWaiting}
   */
  long promise(Fact fact, Runnable callback) {
    // The promise takes effect now, but no reply may depend on it until it is persisted.
    promises.apply(fact);
    if (ledger.isEmpty()) {
      callback.run();
    } else {
      waiting.put(++lastSequence, new Pending(fact, callback));
      if (writing == 0) {
        write();
      }
    }
    return lastSequence;
  }

  /** Whether a promise and its callback are waiting to be persisted. */
  boolean isWaiting(Fact fact) {
    return waiting.values().stream().anyMatch(pending -> pending.fact().equals(fact));
  }

  /** Loads the promises from before this start. */
  void onLedgerReply(PromiseLedger.Loaded loaded) {
    loaded.facts().forEach(promises::apply);
    isLoaded = true;
    // The ledger may have failed, and lost a request.
    write();
  }

  void onLedgerReply(PromiseLedger.Persisted persisted) {
    late.remove(persisted.number());
    Optional<Pending> written = Optional.ofNullable(waiting.remove(persisted.number()));
    if (persisted.number() == writing) {
      write();
    }
    written.ifPresent(pending -> pending.callback().run());
  }

  /**
   * Runs a promise's callback without waiting. The promise is still persisted as soon as possible.
   */
  void continueWithoutWaiting(long number) {
    Optional<Pending> next = Optional.ofNullable(waiting.remove(number));
    next.filter(any -> late.size() < MAX_WAITING)
        .ifPresent(pending -> late.put(number, pending.fact()));
    next.ifPresent(pending -> pending.callback().run());
  }

  /** Forgets the promises for a chunk and earlier ones of its domain, if they are retired. */
  void forget(ChunkInfo last, Predicate<ChunkInfo> isRetired) {
    LongStream.rangeClosed(Math.max(0, last.number() - MAX_EARLIER_CHUNKS), last.number())
        .mapToObj(last::at)
        .filter(isRetired)
        .map(ChunkInfo::id)
        .filter(promises::hadReplica)
        .forEach(chunk -> promise(Promises.Gone.forRetired(chunk), () -> {}));
  }

  /** Rewrites the promises because their file is damaged. */
  void rewrite() {
    ledger.ifPresent(actor -> actor.tell(PromiseLedger.Rewrite.INSTANCE));
  }

  /** Sends the oldest pending promises to the ledger. */
  private void write() {
    Map<Long, Fact> next = new LinkedHashMap<>(late);
    waiting.entrySet().stream()
        .limit(MAX_BATCH_SIZE)
        .forEach(pending -> next.put(pending.getKey(), pending.getValue().fact()));
    writing = 0;
    next.keySet().forEach(number -> writing = number);
    if (!next.isEmpty()) {
      ledger.orElseThrow().tell(new PromiseLedger.Persist(next));
    }
  }
}
