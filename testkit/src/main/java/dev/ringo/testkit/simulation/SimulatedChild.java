package dev.ringo.testkit.simulation;

import dev.ringo.replication.ChildProtocol;
import dev.ringo.replication.ChildProtocol.ChildId;
import dev.ringo.replication.Protocol;
import dev.ringo.replication.Protocol.Append;
import dev.ringo.replication.Protocol.Claim;
import dev.ringo.replication.Protocol.Confirm;
import dev.ringo.replication.Replicator;
import dev.ringo.replication.Replicators;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A replica child of a {@link SimulatedOwner}. Like the actor, it has its own retry timer and talks
 * to its parent only through mailboxes.
 */
final class SimulatedChild implements ChildProtocol.Child {

  static final int BATCH_BYTES = 250;
  private static final int RETRY_MILLIS = 40;
  private static final Replicator.Limits LIMITS =
      new Replicator.Limits(BATCH_BYTES, SimulatedService.MAX_UNCOMMITTED_BYTES + BATCH_BYTES);

  private final World world;
  private final Chunk chunk;
  private final SimulatedOwner owner;
  private final ChildId id;
  private final Replicator replicator;
  private final SimulatedMailbox commands;
  private final SimulatedMailbox reports;
  private boolean isStopped;
  private boolean isRetryScheduled;

  /** The only actor of the replica that receives appends. */
  private int grantingActor;

  SimulatedChild(World world, Chunk chunk, SimulatedOwner owner, ChildId id, Claim claim) {
    this.world = world;
    this.chunk = chunk;
    this.owner = owner;
    this.id = id;
    this.replicator = new Replicator(claim, LIMITS, this);
    this.commands = new SimulatedMailbox(world, () -> this + " receives a command");
    this.reports = new SimulatedMailbox(world, () -> this + " reports");
  }

  /** Starts the child, and returns the parent's handle to it. */
  Replicators.Link start() {
    post(replicator::start);
    return new Replicators.Link(id) {
      @Override
      protected void send(ChildProtocol.Command command) {
        post(() -> command.applyTo(SimulatedChild.this));
      }

      @Override
      protected void stopChild() {
        post(SimulatedChild.this::stop);
      }

      @Override
      protected boolean supportsTransfer() {
        return true;
      }

      @Override
      protected void onFetched(long bytes) {
        world.counters.count(Counter.ENTRIES_FETCHED);
      }
    };
  }

  private void stop() {
    isStopped = true;
    owner.removeChild(this);
  }

  /** Crashes the child. Its parent is notified later. */
  void fail() {
    world.trace.log(() -> this + " fails");
    world.counters.count(Counter.CHILD_FAILURES);
    stop();
    reports.post(() -> owner.input(() -> owner.onChildFailed(id)));
  }

  private void follow(int actor) {
    grantingActor = actor;
    world
        .nodeOf(id.replica())
        .replicaOf(chunk)
        .watch(
            actor,
            () -> {
              if (actor == grantingActor) {
                handle(replicator::onRestarted);
              }
            });
  }

  private void post(Runnable message) {
    commands.post(() -> handle(message));
  }

  private void handle(Runnable message) {
    if (isStopped || owner.isStopped()) {
      return;
    }
    message.run();
    if (!isRetryScheduled && replicator.isWaiting()) {
      isRetryScheduled = true;
      world.timeline.schedule(RETRY_MILLIS, () -> this + " ticks", () -> handle(this::retry));
    }
  }

  private void retry() {
    isRetryScheduled = false;
    replicator.tick();
  }

  private void ask(Supplier<String> description, Consumer<SimulatedReplica> request) {
    int actor = grantingActor;
    world.ask(
        owner.node(),
        id.replica(),
        chunk,
        description,
        stored -> {
          if (stored.actor() == actor) {
            request.accept(stored);
          }
        });
  }

  /** Sends the replica's reply back to this child. */
  private void answer(Object answer, Runnable input) {
    owner.answer(world.nodeOf(id.replica()), answer, () -> handle(input));
  }

  @Override
  public Replicator replicator() {
    return replicator;
  }

  @Override
  public void report(ChildProtocol.Report report) {
    reports.post(() -> owner.input(() -> owner.onChildReport(id, report)));
  }

  @Override
  public void claim(Claim claim) {
    world.ask(
        owner.node(),
        world.nodeOf(id.replica()),
        () -> "claim " + claim.epoch(),
        node ->
            node.receive(
                chunk, stored -> stored.claim(claim, reply -> answerClaim(stored.actor(), reply))));
  }

  private void answerClaim(int actor, Protocol.ClaimReply reply) {
    answer(
        reply,
        () -> {
          if (reply instanceof Protocol.Granted grant && replicator.expects(grant)) {
            follow(actor);
          }
          replicator.onReply(reply);
        });
  }

  @Override
  public void append(Append append) {
    int bytes = append.batches().stream().mapToInt(batch -> batch.bytes().length).sum();
    Violation.unless(
        bytes <= BATCH_BYTES || append.batches().size() == 1, "an append is bounded", bytes);
    ask(
        append::toString,
        stored -> stored.append(append, reply -> answer(reply, () -> replicator.onReply(reply))));
  }

  @Override
  public void confirm(Confirm confirm) {
    ask(
        confirm::toString,
        stored -> stored.confirm(confirm, reply -> answer(reply, () -> replicator.onReply(reply))));
  }

  @Override
  public void sendFetch(ChildProtocol.FetchEntries fetch) {
    owner.read(
        fetch.source().replica(),
        fetch.from(),
        fetch.source().upTo(),
        BATCH_BYTES,
        batches -> handle(() -> onFetchReply(batches)));
  }

  @Override
  public void sendTransfer(ChildProtocol.TransferChunk command) {
    ask(
        command::toString,
        stored -> stored.transfer(command, reply -> answer(reply, () -> onTransferReply(reply))));
  }

  @Override
  public String toString() {
    return "child " + id.incarnation() + " of " + owner;
  }
}
