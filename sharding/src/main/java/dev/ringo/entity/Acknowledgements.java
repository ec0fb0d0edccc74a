package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import dev.ringo.replica.read.OwnerMessage;
import dev.ringo.replica.read.ReplicaReader.ReadStatus;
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
  record Condition(long index, boolean isForAll, long round) {}

  private record Request(ActorRef<?> replyTo, long number) {}

  private record PendingReply(Condition condition, Runnable reply, long sinceNanos) {}

  private final ChunkContext chunk;

  /** Pending replies by request, oldest first. */
  private final Map<Object, PendingReply> waiting = new LinkedHashMap<>();

  private long confirmed;

  Acknowledgements(ChunkContext chunk) {
    this.chunk = chunk;
  }

  int size() {
    return waiting.size();
  }

  /** Sends the reply once its condition is met. Replaces an earlier attempt of the same request. */
  void add(ActorRef<?> replyTo, long request, Condition condition, Runnable reply) {
    add(new Request(replyTo, request), condition, reply);
  }

  private void add(Object key, Condition condition, Runnable reply) {
    waiting.remove(key);
    if (isMet(condition)) {
      reply.run();
    } else {
      waiting.put(key, new PendingReply(condition, reply, System.nanoTime()));
    }
  }

  /** Replies to a read once the ownership is confirmed, or rejects it if too many are pending. */
  void addRead(OwnerMessage.Request read, Runnable reply) {
    if (waiting.size() >= OwnerSettings.MAX_PENDING) {
      read.refuse(ReadStatus.BUSY, chunk.self());
    } else {
      add(new Object(), new Condition(0, false, chunk.ownership().read()), reply);
    }
  }

  private boolean isMet(Condition condition) {
    long committed = chunk.ownership().committed();
    long reached =
        condition.isForAll()
            ? Math.min(committed, chunk.ownership().fullyReplicatedIndex())
            : committed;
    return condition.index() <= reached && condition.round() <= confirmed;
  }

  void confirmed(long round) {
    confirmed = round;
    reply();
  }

  /** Sends the replies whose conditions are met. Must be called when the commit index advances. */
  void reply() {
    waiting
        .values()
        .removeIf(
            one -> {
              boolean isDue = isMet(one.condition());
              if (isDue) {
                one.reply().run();
              }
              return isDue;
            });
  }

  void expireOld() {
    long now = System.nanoTime();
    Iterator<PendingReply> oldest = waiting.values().iterator();
    while (oldest.hasNext() && now - oldest.next().sinceNanos() > TTL.toNanos()) {
      oldest.remove();
    }
  }
}
