package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.OwnerMessage;
import dev.ringo.replica.ReplicaReader.ReadStatus;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Holds back write acknowledgements until their entries are committed, and read replies until the
 * replicas have confirmed the ownership. Waiting clients resend their requests, so a request that
 * is not resent for a while is forgotten.
 */
final class Acknowledgements {

  private static final Duration TTL = Duration.ofSeconds(10);

  /**
   * The condition that a reply waits for.
   *
   * @param index up to which the log has to be committed
   * @param isForAll whether all replicas have to hold the log up to that index
   * @param round in which the ownership has to be confirmed; 0 if that is not necessary
   */
  record Goal(long index, boolean isForAll, long round) {}

  private record Request(ActorRef<?> replyTo, long number) {}

  private record Waiting(Goal goal, Runnable answer, long sinceNanos) {}

  private final ChunkContext chunk;

  /** Pending replies by request, oldest first. */
  private final Map<Object, Waiting> waiting = new LinkedHashMap<>();

  private long confirmed;

  Acknowledgements(ChunkContext chunk) {
    this.chunk = chunk;
  }

  int size() {
    return waiting.size();
  }

  /** Answers a request when its goal is reached. Replaces an earlier attempt of the request. */
  void add(ActorRef<?> replyTo, long request, Goal goal, Runnable answer) {
    Request key = new Request(replyTo, request);
    waiting.remove(key);
    if (isReached(goal)) {
      answer.run();
    } else {
      waiting.put(key, new Waiting(goal, answer, System.nanoTime()));
    }
  }

  /** Answers a read when the ownership is confirmed, or refuses it if too many wait. */
  void addRead(OwnerMessage.Request read, Runnable answer) {
    if (waiting.size() >= chunk.settings().maxPending()) {
      read.refuse(ReadStatus.BUSY, chunk.self());
    } else {
      Goal goal = new Goal(0, false, chunk.ownership().read());
      waiting.put(new Object(), new Waiting(goal, answer, System.nanoTime()));
    }
  }

  private boolean isReached(Goal goal) {
    long committed = chunk.ownership().committed();
    long reached = goal.isForAll() ? Math.min(committed, chunk.ownership().byAll()) : committed;
    return goal.index() <= reached && goal.round() <= confirmed;
  }

  void confirmed(long round) {
    confirmed = round;
    answer();
  }

  /** Sends the replies whose conditions are met. Must be called when the commit index advances. */
  void answer() {
    waiting
        .values()
        .removeIf(
            one -> {
              boolean isDue = isReached(one.goal());
              if (isDue) {
                one.answer().run();
              }
              return isDue;
            });
  }

  void expireOld() {
    long now = System.nanoTime();
    Iterator<Waiting> oldest = waiting.values().iterator();
    while (oldest.hasNext() && now - oldest.next().sinceNanos() > TTL.toNanos()) {
      oldest.remove();
    }
  }
}
