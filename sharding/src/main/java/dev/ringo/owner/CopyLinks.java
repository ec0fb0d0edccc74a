package dev.ringo.owner;

import akka.actor.typed.ActorRef;
import dev.ringo.load.RateLimit;
import dev.ringo.owner.ChunkOwner.LinkReport;
import dev.ringo.read.CopyReader;
import dev.ringo.replication.CopyFeed;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Quorum;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The links of an owner to its copies. Entries for copies that lag are fetched from other copies,
 * within the node's budget. A copy that puts wait for is fed outside the budget.
 */
final class CopyLinks {

  private static final Duration THROTTLE = Duration.ofMillis(20);
  private static final Duration AWAIT_TURN = Duration.ofMillis(200);

  /** The part of a node's memory for copies that the fills from one other node may take: 1/8. */
  private static final int FILLING_NODES = 8;

  private final ChunkContext chunk;
  private final Ownership ownership;
  private final Map<ReplicaId, ActorRef<ReplicaLink.Step>> links = new HashMap<>();

  /** Copies whose next fetch waits for the budget. */
  private final Set<ReplicaId> throttled = new HashSet<>();

  /** Copies whose last fetch was outside the budget. */
  private final Set<ReplicaId> free = new HashSet<>();

  /** Copies that are filled in their turn, and the first entry of their last fetch. */
  private final Map<ReplicaId, Long> filling = new HashMap<>();

  CopyLinks(ChunkContext chunk) {
    this.chunk = chunk;
    this.ownership = chunk.ownership();
  }

  Ownership ownership() {
    return ownership;
  }

  void open(Claim claim) {
    ActorRef<LinkReport> onReport = chunk.actor().getSelf().narrow();
    ActorRef<ReplicaLink.Step> link =
        chunk.actor().spawnAnonymous(ReplicaLink.create(claim, chunk.settings(), onReport));
    chunk.actor().watchWith(link, new ChunkOwner.LinkEnded(ownership.epoch()));
    links.put(claim.copy(), link);
  }

  void tell(ReplicaId copy, Consumer<CopyFeed> step) {
    links.get(copy).tell(new ReplicaLink.Step(step));
  }

  void tellAll(Consumer<CopyFeed> step) {
    links.values().forEach(link -> link.tell(new ReplicaLink.Step(step)));
  }

  void close(ReplicaId copy) {
    endTurn(copy);
    free.remove(copy);
    end(links.remove(copy));
  }

  void closeAll() {
    links.keySet().forEach(this::endTurn);
    links.values().forEach(this::end);
  }

  private void end(ActorRef<ReplicaLink.Step> link) {
    chunk.actor().unwatch(link);
    chunk.actor().stop(link);
  }

  /** Fetches entries that a copy lacks, from an index on. */
  void fetch(ReplicaId copy, long from, ActorRef<CopyReader.Fetched> replyTo) {
    Optional<Quorum.Source> source =
        throttled.contains(copy) ? Optional.empty() : ownership.source(copy, from);
    if (source.isEmpty()) {
      return;
    }
    RateLimit catchUp = chunk.limits().catchUp();
    long now = System.nanoTime();
    boolean isFree = ownership.isNeeded(copy);
    boolean hasTurn = takeTurn(copy, from, now);
    if (!hasTurn || (!isFree && catchUp.pause(now) > 0)) {
      throttled.add(copy);
      LinkReport later =
          new LinkReport(
              ownership.epoch(),
              links -> {
                throttled.remove(copy);
                fetch(copy, from, replyTo);
              });
      chunk.actor().scheduleOnce(hasTurn ? THROTTLE : AWAIT_TURN, chunk.actor().getSelf(), later);
      return;
    }
    if (isFree) {
      free.add(copy);
    } else {
      free.remove(copy);
      catchUp.use(chunk.settings().feed().batchBytes(), now);
    }
    chunk.ask(
        source.get().copy(),
        new CopyReader.Fetch(
            source.get().copy(),
            chunk.info().id(),
            from,
            source.get().upTo(),
            ownership.liveUpTo(copy),
            from,
            replyTo));
  }

  /**
   * Only new copies of closed chunks take turns: no client waits for them, and they come to an end.
   */
  private boolean takeTurn(ReplicaId copy, long from, long now) {
    boolean isResent = Long.valueOf(from).equals(filling.get(copy));
    if (isResent || !ownership.isClosed() || !ownership.learners().containsKey(copy)) {
      return true;
    }
    ChunkId id = chunk.info().id();
    long entries = ownership.log().last();
    if (from > 1) {
      turnsAt(copy).advance(id, entries, now);
    } else if (!turnsAt(copy)
        .begin(id, entries, chunk.local().mostEntries() / FILLING_NODES, now)) {
      return false;
    }
    filling.put(copy, from);
    return true;
  }

  private void endTurn(ReplicaId copy) {
    if (filling.remove(copy) != null) {
      turnsAt(copy).end(chunk.info().id());
    }
  }

  private FillTurns turnsAt(ReplicaId copy) {
    return chunk.limits().fills().computeIfAbsent(copy.node(), node -> new FillTurns());
  }

  /** Notes how far a copy has the log, and whether its store is full. */
  void matched(ReplicaId copy, long index, boolean full) {
    if (filling.containsKey(copy) && index >= ownership.log().last()) {
      endTurn(copy);
    } else if (filling.containsKey(copy) && full) {
      // The turn lasts while the copy waits for room, as further chunks would only wait too.
      turnsAt(copy).advance(chunk.info().id(), ownership.log().last(), System.nanoTime());
    }
    ownership.matched(copy, index, full);
  }

  /** Returns the unused part of a fetch's bytes to the budget. */
  void fetched(ReplicaId copy, long bytes) {
    if (!free.contains(copy)) {
      long excess = bytes - chunk.settings().feed().batchBytes();
      chunk.limits().catchUp().use(excess, System.nanoTime());
    }
  }
}
