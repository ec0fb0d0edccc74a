package dev.ringo.owner;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.actor.typed.javadsl.TimerScheduler;
import dev.ringo.cluster.ClusterView;
import dev.ringo.copy.Replica;
import dev.ringo.owner.ChunkOwner.LinkReport;
import dev.ringo.read.CopyReader;
import dev.ringo.replication.CopyFeed;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.Protocol;
import dev.ringo.replication.ReplicaId;
import dev.ringo.store.ReplicaHost;
import dev.ringo.transport.DataTransport;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The actor that connects a {@link ChunkOwner}, its parent, with one copy. Its {@link CopyFeed}
 * decides what to send.
 */
final class ReplicaLink extends AbstractBehavior<ReplicaLink.Step> implements CopyFeed.Effects {

  /** A call of the feed. */
  record Step(Consumer<CopyFeed> call) {}

  private static final String TICK = "tick";
  private static final String WATCH = "watch";

  /** A node may be joining for long, and thousands of links may watch its copies. */
  private static final Duration LONG_PAUSE = Duration.ofSeconds(5);

  private final ReplicaId copy;
  private final Protocol.Claim claim;
  private final CopyFeed feed;
  private final TimerScheduler<Step> timers;
  private final Duration resendAfter;
  private final ClusterView view;
  private final DataTransport transport;
  private final ActorRef<LinkReport> owner;
  private final ActorRef<Replica.ClaimReply> onClaimReply;
  private final ActorRef<Replica.AppendReply> onAppendReply;
  private final ActorRef<CopyReader.EpochConfirmed> onConfirmed;
  private final ActorRef<CopyReader.Fetched> onFetched;
  private boolean ticking;

  /** The actor that takes the appends; known once the claim is granted. */
  private ActorRef<Replica.Append> replica;

  private ReplicaLink(
      ActorContext<Step> context,
      TimerScheduler<Step> timers,
      Protocol.Claim claim,
      OwnerSettings settings,
      ActorRef<LinkReport> owner) {
    super(context);
    this.copy = claim.copy();
    this.claim = claim;
    this.timers = timers;
    this.resendAfter = settings.resendAfter();
    this.view = ClusterView.get(context.getSystem());
    this.transport = DataTransport.get(context.getSystem());
    this.owner = owner;
    onClaimReply =
        context.messageAdapter(
            Replica.ClaimReply.class, reply -> new Step(called -> claimAnswered(reply)));
    onAppendReply =
        context.messageAdapter(
            Replica.AppendReply.class, reply -> new Step(called -> called.received(reply.reply())));
    onConfirmed =
        context.messageAdapter(
            CopyReader.EpochConfirmed.class,
            reply -> new Step(called -> called.received(reply.confirmed())));
    onFetched =
        context.messageAdapter(
            CopyReader.Fetched.class, reply -> new Step(called -> fetched(reply)));
    feed = new CopyFeed(claim, settings.feed(), this);
    onStep(new Step(CopyFeed::start));
  }

  /**
   * Creates the link of an owner to the copy that it claims.
   *
   * @param owner receives what the copy grants, holds, confirms and refuses
   */
  static Behavior<Step> create(
      Protocol.Claim claim, OwnerSettings settings, ActorRef<LinkReport> owner) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> new ReplicaLink(context, timers, claim, settings, owner)));
  }

  @Override
  public Receive<Step> createReceive() {
    return newReceiveBuilder().onMessage(Step.class, this::onStep).build();
  }

  private Behavior<Step> onStep(Step step) {
    step.call().accept(feed);
    if (!ticking && feed.isWaiting()) {
      ticking = true;
      timers.startTimerWithFixedDelay(TICK, new Step(called -> tick()), resendAfter);
    }
    return this;
  }

  /** Ticks the feed, and stops the timer if the feed is idle, as most are. */
  private void tick() {
    feed.tick();
    if (!feed.isWaiting()) {
      ticking = false;
      timers.cancel(TICK);
    }
  }

  private void claimAnswered(Replica.ClaimReply answer) {
    if (answer.reply() instanceof Protocol.Granted) {
      if (!answer.replica().equals(replica)) {
        replica = answer.replica();
        watch();
      }
      watchAgainUntilUp(resendAfter);
    }
    feed.received(answer.reply());
  }

  private void watch() {
    ActorRef<Replica.Append> watched = replica;
    getContext().unwatch(watched);
    getContext().watchWith(watched, new Step(called -> ended(watched)));
  }

  /**
   * Renews the watch, for the last time after the copy's node is Up. Before that, Akka ignores a
   * watch or, if the node was a member before, answers it with a false end.
   */
  private void watchAgainUntilUp(Duration pause) {
    boolean isJoining = view.membership().joining().contains(copy.node());
    Step renewal =
        new Step(
            called -> {
              watch();
              if (isJoining) {
                watchAgainUntilUp(pause.compareTo(LONG_PAUSE) < 0 ? pause.multipliedBy(2) : pause);
              }
            });
    timers.startSingleTimer(WATCH, renewal, pause);
  }

  /** Claims the copy again: its node may have restarted with the same store, unnoticed. */
  private void ended(ActorRef<Replica.Append> former) {
    if (former.equals(replica)) {
      feed.restarted();
    }
  }

  private void fetched(CopyReader.Fetched answer) {
    long bytes = answer.batches().stream().mapToLong(batch -> batch.bytes().length).sum();
    report(links -> links.fetched(copy, bytes));
    feed.fetched(answer.batches());
  }

  @Override
  public void claim(Protocol.Claim asked) {
    view.tell(copy.node(), ReplicaHost.NAME, new ReplicaHost.ClaimCopy(asked, onClaimReply));
  }

  @Override
  public void append(Protocol.Append append) {
    transport.tell(replica, new Replica.Append(append, onAppendReply));
  }

  @Override
  public void confirm(Protocol.Confirm confirm) {
    CopyReader.Command question =
        new CopyReader.ConfirmEpoch(copy, claim.info().id(), confirm, onConfirmed);
    view.<CopyReader.Command>actorOn(copy.node(), CopyReader.NAME)
        .ifPresent(reader -> transport.tell(reader, question));
  }

  @Override
  public void fetch(long from) {
    report(links -> links.fetch(copy, from, onFetched));
  }

  @Override
  public void granted(Protocol.Granted granted) {
    report(links -> links.ownership().granted(copy, granted));
  }

  @Override
  public void gone() {
    report(links -> links.ownership().gone(copy));
  }

  @Override
  public void refused(Epoch promised) {
    report(links -> links.ownership().refused(promised));
  }

  @Override
  public void matched(long index, boolean full) {
    report(links -> links.matched(copy, index, full));
  }

  @Override
  public void confirmed(long round) {
    report(links -> links.ownership().confirmed(copy, round));
  }

  private void report(Consumer<CopyLinks> news) {
    owner.tell(new LinkReport(claim.epoch(), news));
  }
}
