package dev.ringo.entity;

import akka.actor.Cancellable;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import dev.ringo.monitoring.RateLimit;
import dev.ringo.replica.OwnerMessage;
import dev.ringo.replication.ChildProtocol.ChildId;
import dev.ringo.replication.ChildProtocol;
import dev.ringo.replication.CopyFeeds;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.Protocol;
import dev.ringo.ring.ChunkId;
import java.time.Duration;

/**
 * A {@link ChunkOwner}'s handle to one {@link ReplicaChild}: spawns, watches and stops the child,
 * and throttles its catch-up traffic. A replica that puts are waiting for is exempt from the node's
 * rate limit. Confined to the owner's actor.
 */
final class ReplicaLink extends CopyFeeds.Link {
  private static final Duration THROTTLE = Duration.ofMillis(20);
  private static final Duration AWAIT_TURN = Duration.ofMillis(200);

  /** The part of a node's memory for copies that the fills from one other node may take: 1/8. */
  private static final int FILLING_NODES = 8;

  private final ChunkContext chunk;
  private final ChunkId id;
  private final Ownership ownership;
  private final ActorContext<OwnerMessage> actor;
  private final ActorRef<ReplicaChild.Message> child;

  /** The timer that repeats a throttled fetch. */
  private Cancellable fetchRetry = Cancellable.alreadyCancelled();

  /** Whether the last fetch was outside the budget. */
  private boolean isFree;

  /** The first entry of the last fetch, while the copy is filled in its turn; otherwise 0. */
  private long fillsFrom;

  ReplicaLink(ChildId childId, ChunkContext chunk, Protocol.Claim claim) {
    super(childId);
    this.chunk = chunk;
    this.id = chunk.id();
    this.ownership = chunk.ownership();
    this.actor = chunk.actor();
    this.child =
        actor.spawn(
            ReplicaChild.create(childId, claim, chunk.settings(), actor.getSelf().narrow()),
            ReplicaChild.actorName(childId));
    actor.watchWith(child, new ChunkOwner.ChildTerminated(childId));
  }

  @Override
  protected void send(ChildProtocol.Command command) {
    child.tell(new ReplicaChild.FromOwner(command));
  }

  @Override
  protected void stopChild() {
    endTurn();
    fetchRetry.cancel();
    actor.unwatch(child);
    actor.stop(child);
  }

  @Override
  protected void onMatched(long index, boolean full) {
    if (index >= ownership.log().last()) {
      endTurn();
    } else if (fillsFrom > 0 && full) {
      // The turn lasts while the copy waits for room, as further chunks would only wait too.
      turns().advance(id, ownership.log().last(), System.nanoTime());
    }
  }

  @Override
  protected boolean admitFetch(long from) {
    fetchRetry.cancel();
    RateLimit catchUp = chunk.limits().catchUp();
    long now = System.nanoTime();
    boolean isNeeded = ownership.isNeeded(replica());
    boolean hasTurn = takeTurn(from, now);
    if (!hasTurn || (!isNeeded && catchUp.pause(now) > 0)) {
      OwnerMessage retry =
          new ChunkOwner.ChildReport(childId(), new ChildProtocol.EntriesMissing(from));
      fetchRetry = actor.scheduleOnce(hasTurn ? THROTTLE : AWAIT_TURN, actor.getSelf(), retry);
      return false;
    }
    isFree = isNeeded;
    if (!isFree) {
      catchUp.use(chunk.settings().feed().batchBytes(), now);
    }
    return true;
  }

  /** Refunds the unused part of the bytes that were reserved for the fetch. */
  @Override
  protected void onFetched(long bytes) {
    if (!isFree) {
      chunk.limits().catchUp().use(bytes - chunk.settings().feed().batchBytes(), System.nanoTime());
    }
  }

  /**
   * Only new copies of closed chunks take turns: no client waits for them, and they come to an end.
   */
  private boolean takeTurn(long from, long now) {
    boolean isResent = from == fillsFrom;
    if (isResent || !ownership.isClosed() || !ownership.learners().containsKey(replica())) {
      return true;
    }
    long entries = ownership.log().last();
    if (from > 1) {
      turns().advance(id, entries, now);
    } else if (!turns().begin(id, entries, chunk.local().mostEntries() / FILLING_NODES, now)) {
      return false;
    }
    fillsFrom = from;
    return true;
  }

  private void endTurn() {
    if (fillsFrom > 0) {
      fillsFrom = 0;
      turns().end(id);
    }
  }

  private FillTurns turns() {
    return chunk.limits().fills().computeIfAbsent(replica().node(), node -> new FillTurns());
  }
}
