package dev.ringo.entity;

import akka.actor.ActorCell;
import akka.actor.Cancellable;
import akka.actor.FunctionRef;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Adapter;
import dev.ringo.replica.Replica;
import dev.ringo.monitoring.RateLimit;
import dev.ringo.entity.ChunkOwner.FeedStep;
import dev.ringo.replica.CopyReader;
import dev.ringo.replica.OwnerMessage;
import dev.ringo.replication.CopyFeeds;
import dev.ringo.replication.Ownership;
import dev.ringo.replication.Protocol;
import dev.ringo.replication.Quorum;
import dev.ringo.ring.ChunkId;
import dev.ringo.replica.ReplicaHost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import scala.runtime.BoxedUnit;

/**
 * The link of a {@link ChunkOwner} to one copy: sends the requests of the copy's feed, and gives it
 * the answers. Runs in the owner's actor.
 *
 * <p>Entries for a copy that lags are fetched from other copies, within the node's budget. A copy
 * that puts wait for is fed outside the budget.
 */
final class ReplicaLink extends CopyFeeds.Link {
  private static final Duration THROTTLE = Duration.ofMillis(20);
  private static final Duration AWAIT_TURN = Duration.ofMillis(200);

  /** A node may be joining for long, and thousands of links may watch its copies. */
  private static final Duration LONG_PAUSE = Duration.ofSeconds(5);

  /** The part of a node's memory for copies that the fills from one other node may take: 1/8. */
  private static final int FILLING_NODES = 8;

  private final ChunkContext chunk;
  private final ChunkId id;
  private final Ownership ownership;
  private final ActorContext<OwnerMessage> actor;
  private final ActorRef<Replica.ClaimReply> onClaimReply;
  private final ActorRef<Replica.AppendReply> onAppendReply;
  private final ActorRef<CopyReader.EpochConfirmed> onConfirmed;
  private final ActorRef<CopyReader.Fetched> onFetched;

  /** The actor that takes the appends; null until the claim is granted. */
  private ActorRef<Replica.Append> replica;

  private Cancellable watchRenewal = Cancellable.alreadyCancelled();

  /** Whether the next fetch waits for the budget or for its turn. */
  private boolean isThrottled;

  /** Whether the last fetch was outside the budget. */
  private boolean isFree;

  /** The first entry of the last fetch, while the copy is filled in its turn; otherwise 0. */
  private long fillsFrom;

  ReplicaLink(CopyFeeds feeds, ChunkContext chunk, Protocol.Claim claim) {
    super(feeds, claim, chunk.settings().feed());
    this.chunk = chunk;
    this.id = chunk.id();
    this.ownership = chunk.ownership();
    this.actor = chunk.actor();
    onClaimReply = replyTo(this::claimAnswered);
    onAppendReply = replyTo(answer -> feed().received(answer.reply()));
    onConfirmed = replyTo(answer -> feed().received(answer.confirmed()));
    onFetched = replyTo(this::fetched);
  }

  /**
   * Returns an address of this link alone, as answers do not name their copy. Akka's public
   * adapters are one for each class of messages, and their messages would keep an idle owner from
   * ending.
   */
  @SuppressWarnings("unchecked")
  private <T> ActorRef<T> replyTo(Consumer<T> handler) {
    ActorRef<OwnerMessage> owner = actor.getSelf();
    FunctionRef address =
        ((ActorCell) Adapter.toClassic(actor))
            .addFunctionRef(
                (sender, answer) -> {
                  owner.tell(step(() -> handler.accept((T) answer)));
                  return BoxedUnit.UNIT;
                },
                "");
    return Adapter.toTyped(address);
  }

  private OwnerMessage step(Runnable step) {
    return new FeedStep(whileOpen(step));
  }

  private Cancellable later(Duration pause, Runnable step) {
    return actor.scheduleOnce(pause, actor.getSelf(), step(step));
  }

  @Override
  protected void close() {
    super.close();
    endTurn();
    watchRenewal.cancel();
    List.of(onClaimReply, onAppendReply, onConfirmed, onFetched).forEach(actor::stop);
    if (replica != null) {
      actor.unwatch(replica);
    }
  }

  @Override
  public void claim(Protocol.Claim claim) {
    chunk
        .view()
        .tell(copy().node(), ReplicaHost.NAME, new ReplicaHost.ClaimCopy(claim, onClaimReply));
  }

  private void claimAnswered(Replica.ClaimReply answer) {
    if (answer.reply() instanceof Protocol.Granted) {
      if (!answer.replica().equals(replica)) {
        if (replica != null) {
          actor.unwatch(replica);
        }
        replica = answer.replica();
        watch();
      }
      watchAgainUntilUp(chunk.settings().resendAfter());
    }
    feed().received(answer.reply());
  }

  /** Claims the copy again if its actor ends: its node may restart with the same store. */
  private void watch() {
    actor.unwatch(replica);
    actor.watchWith(replica, step(feed()::restarted));
  }

  /**
   * Renews the watch, for the last time after the copy's node is Up. Before that, Akka ignores a
   * watch or, if the node was a member before, answers it with a false end.
   */
  private void watchAgainUntilUp(Duration pause) {
    boolean isJoining = chunk.view().membership().joining().contains(copy().node());
    watchRenewal.cancel();
    watchRenewal =
        later(
            pause,
            () -> {
              watch();
              if (isJoining) {
                watchAgainUntilUp(pause.compareTo(LONG_PAUSE) < 0 ? pause.multipliedBy(2) : pause);
              }
            });
  }

  @Override
  public void append(Protocol.Append append) {
    chunk.transport().tell(replica, new Replica.Append(append, onAppendReply));
  }

  @Override
  public void confirm(Protocol.Confirm confirm) {
    CopyReader.Command request = new CopyReader.ConfirmEpoch(copy(), id, confirm, onConfirmed);
    chunk
        .view()
        .<CopyReader.Command>actorOn(copy().node(), CopyReader.NAME)
        .ifPresent(reader -> chunk.transport().tell(reader, request));
  }

  @Override
  public void matched(long index, boolean full) {
    if (index >= ownership.log().last()) {
      endTurn();
    } else if (fillsFrom > 0 && full) {
      // The turn lasts while the copy waits for room, as further chunks would only wait too.
      turns().advance(id, ownership.log().last(), System.nanoTime());
    }
    super.matched(index, full);
  }

  @Override
  protected void fetchElsewhere(long from) {
    Optional<Quorum.Source> source =
        isThrottled ? Optional.empty() : ownership.source(copy(), from);
    if (source.isEmpty()) {
      return;
    }
    RateLimit catchUp = chunk.limits().catchUp();
    long now = System.nanoTime();
    boolean isNeeded = ownership.isNeeded(copy());
    boolean hasTurn = takeTurn(from, now);
    if (!hasTurn || (!isNeeded && catchUp.pause(now) > 0)) {
      isThrottled = true;
      later(
          hasTurn ? THROTTLE : AWAIT_TURN,
          () -> {
            isThrottled = false;
            fetchElsewhere(from);
          });
      return;
    }
    isFree = isNeeded;
    if (!isFree) {
      catchUp.use(chunk.settings().feed().batchBytes(), now);
    }
    Quorum.Source at = source.get();
    long liveUpTo = ownership.liveUpTo(copy());
    chunk.ask(
        at.copy(), new CopyReader.Fetch(at.copy(), id, from, at.upTo(), liveUpTo, from, onFetched));
  }

  /** Feeds the entries, and returns the unused part of the fetch's bytes to the budget. */
  private void fetched(CopyReader.Fetched answer) {
    if (!isFree) {
      long bytes = answer.batches().stream().mapToLong(batch -> batch.bytes().length).sum();
      chunk.limits().catchUp().use(bytes - chunk.settings().feed().batchBytes(), System.nanoTime());
    }
    feed().fetched(answer.batches());
  }

  /**
   * Only new copies of closed chunks take turns: no client waits for them, and they come to an end.
   */
  private boolean takeTurn(long from, long now) {
    boolean isResent = from == fillsFrom;
    if (isResent || !ownership.isClosed() || !ownership.learners().containsKey(copy())) {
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
    return chunk.limits().fills().computeIfAbsent(copy().node(), node -> new FillTurns());
  }
}
