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
 * The promises of a node. If there is a ledger, each promise is on the disk before the node answers
 * with it. For one thread.
 */
final class PromiseKeeper {

  /** Largest number of promises that wait for the disk. Owners without an answer ask again. */
  private static final int MAX_WAITING = 2_000;

  /**
   * Largest number of promises in one write. The ledger gets the next ones after it: Akka drops
   * requests if a persistent actor has too many.
   */
  private static final int MAX_WRITTEN = 1_000;

  /** Number of earlier chunks that are forgotten with one that has ended, if they had moved. */
  private static final int EARLIER = 1_000;

  private record Pending(Fact fact, Runnable then) {}

  private final Promises promises;

  /** The ledger on disk; empty if the node stores its copies in memory. */
  private final Optional<ActorRef<PromiseLedger.Command>> ledger;

  /** Whether the promises from before this start are known. */
  private boolean remembers;

  /** Steps to take once a promise is on the disk, in the order in which the promises were made. */
  private final Map<Long, Pending> waiting = new LinkedHashMap<>();

  /** Promises that were not on the disk yet when the next step was taken. */
  private final Map<Long, Fact> late = new LinkedHashMap<>();

  private long notes;

  /** The number of the last promise that the ledger was asked to write; 0 if it has none to do. */
  private long writing;

  PromiseKeeper(Promises promises, Optional<ActorRef<PromiseLedger.Command>> ledger) {
    this.promises = promises;
    this.ledger = ledger;
    remembers = ledger.isEmpty();
  }

  Promises promises() {
    return promises;
  }

  boolean remembers() {
    return remembers;
  }

  /** Whether the node knows its promises, and has room for more. If not, it must not answer. */
  boolean canPromise() {
    return remembers && waiting.size() < MAX_WAITING;
  }

  /**
   * Makes a promise, and takes the next step once the promise is on the disk.
   *
   * @return the number of the promise, for {@link #goOn}
   */
  long promise(Fact fact, Runnable then) {
    // The promise binds from now on, but no answer may mention it before it is on the disk.
    promises.apply(fact);
    if (ledger.isEmpty()) {
      then.run();
    } else {
      waiting.put(++notes, new Pending(fact, then));
      if (writing == 0) {
        write();
      }
    }
    return notes;
  }

  /** Whether a promise and its next step wait for the disk. */
  boolean isWaiting(Fact fact) {
    return waiting.values().stream().anyMatch(pending -> pending.fact().equals(fact));
  }

  /** Takes over the promises from before this start. */
  void received(PromiseLedger.Remembered remembered) {
    remembered.facts().forEach(promises::apply);
    remembers = true;
    // The ledger may have failed, and lost a request.
    write();
  }

  void received(PromiseLedger.Noted noted) {
    late.remove(noted.number());
    Optional<Pending> written = Optional.ofNullable(waiting.remove(noted.number()));
    if (noted.number() == writing) {
      write();
    }
    written.ifPresent(pending -> pending.then().run());
  }

  /** Takes the step that waits for a promise now. The promise is written as soon as possible. */
  void goOn(long number) {
    Optional<Pending> next = Optional.ofNullable(waiting.remove(number));
    next.filter(any -> late.size() < MAX_WAITING)
        .ifPresent(pending -> late.put(number, pending.fact()));
    next.ifPresent(pending -> pending.then().run());
  }

  /** Forgets the promises for a chunk and earlier ones of its domain, if they have ended. */
  void forget(ChunkInfo last, Predicate<ChunkInfo> hasEnded) {
    LongStream.rangeClosed(Math.max(0, last.number() - EARLIER), last.number())
        .mapToObj(last::at)
        .filter(hasEnded)
        .map(ChunkInfo::id)
        .filter(promises::hadCopy)
        .forEach(chunk -> promise(Promises.Gone.forEnded(chunk), () -> {}));
  }

  /** Writes the promises again, as their file is damaged. */
  void renew() {
    ledger.ifPresent(actor -> actor.tell(PromiseLedger.Renew.INSTANCE));
  }

  /** Lets the ledger write the promises that have waited longest. */
  private void write() {
    Map<Long, Fact> next = new LinkedHashMap<>(late);
    waiting.entrySet().stream()
        .limit(MAX_WRITTEN)
        .forEach(pending -> next.put(pending.getKey(), pending.getValue().fact()));
    writing = 0;
    next.keySet().forEach(number -> writing = number);
    if (!next.isEmpty()) {
      ledger.orElseThrow().tell(new PromiseLedger.Note(next));
    }
  }
}
