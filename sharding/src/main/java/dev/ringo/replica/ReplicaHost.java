package dev.ringo.replica;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.japi.function.Function;
import dev.ringo.replica.memory.NodeMemory;
import dev.ringo.replica.memory.Promises;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.CopiesAt;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.Protocol;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.Survey;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.DomainName;
import dev.ringo.rpc.ControlMessage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The host of a node's replicas, which also answers for replicas that the node does not have. */
public final class ReplicaHost extends AbstractBehavior<ReplicaHost.Command> {

  /** The name of the actor, the same on every node. */
  public static final String NAME = "ringo-replicas";

  public sealed interface Command extends ControlMessage
      permits AskForCopy,
          ClaimCopy,
          DropCopy,
          ListCopies,
          AskForFigures,
          AreAllRead,
          Reload,
          ForReplica,
          PutAside,
          PromisesDamaged,
          Step {}

  /**
   * Asks whether this node has a copy of a chunk.
   *
   * @param creation the epoch of an owner that creates the chunk if no node has it
   */
  public record AskForCopy(
      ChunkId chunk, long survey, Optional<Epoch> creation, ActorRef<Answered> replyTo)
      implements Command {}

  /** The answer, with the number of places that are known to be damaged in the copy. */
  public record Answered(long survey, Survey.Answer answer, int damaged)
      implements ControlMessage {}

  /** Claims a replica for an owner. Creates it if it is new, but not if it was lost or dropped. */
  public record ClaimCopy(Protocol.Claim claim, ActorRef<Replica.ClaimReply> replyTo)
      implements Command {}

  /** Drops a replica that the owner of an epoch has in no list of copies any more. */
  public record DropCopy(ReplicaId replica, ChunkId chunk, Epoch epoch) implements Command {}

  /**
   * Asks for the copies on this node in the order of their chunks' ids.
   *
   * @param of the domain whose copies are wanted; empty for all copies
   * @param after the chunk of the last copy in the previous answer; empty for the first copies
   */
  public record ListCopies(
      Optional<DomainName> of, Optional<ChunkId> after, ActorRef<CopyList> replyTo)
      implements Command {}

  /** Some copies; {@code more} if others may follow. */
  public record CopyList(List<Copy> copies, boolean more) implements ControlMessage {

    /**
     * The state of a copy.
     *
     * @param list the newest list of copies that it knows
     * @param open whether the chunk may take more entries
     * @param counts whether the copy is in that list. If not, it is being filled, or dropped soon
     * @param owner whether the chunk's owner is on this node, and serves requests
     * @param last last index of the copy's log
     * @param committed index up to which the copy knows its log to be committed
     * @param behind number of committed entries that the copy does not have yet
     * @param blockedAt index of an entry that another copy wants and that is damaged here; 0 if
     *     there is none
     * @param started second since 1970 in which the replica started
     * @param roots results of the copy's last scrubs, the newest first
     */
    public record Copy(
        ChunkInfo info,
        boolean open,
        CopiesAt list,
        boolean counts,
        boolean owner,
        long entries,
        long bytes,
        Epoch epoch,
        long last,
        long committed,
        long behind,
        long blockedAt,
        long started,
        List<TreeRoot> roots) {}
  }

  /** Makes a replica read its file again, after the file was mended. */
  public record Reload(ChunkId chunk) implements Command {}

  /** Passes a command to the present replica of a chunk, if there is one. */
  public record ForReplica(ChunkId chunk, Replica.Command command) implements Command {}

  /**
   * Puts the files of a copy aside, as the copy may be given up.
   *
   * @param rival empty for an unreadable copy
   */
  public record PutAside(ChunkId chunk, Optional<Rival> rival) implements Command {

    /** A copy from another creation of a table than the one that the owner of an epoch serves. */
    public record Rival(ReplicaId replica, ChunkInfo served, Epoch epoch) {}

    public PutAside(ChunkId chunk) {
      this(chunk, Optional.empty());
    }
  }

  /** Asks whether all copies from before the node's start are read. For senders on the node. */
  public record AreAllRead(ActorRef<Boolean> replyTo) implements Command {}

  public record AskForFigures(ActorRef<Figures> replyTo) implements Command {}

  /**
   * The figures of a node, in bytes; {@code copies} is the number of its copies, and {@code owners}
   * the number of chunks that owners on it serve.
   */
  public record Figures(
      long stored,
      long limit,
      int copies,
      int owners,
      long heap,
      StoreHealth.Report disk,
      Optional<DiskForecast> forecast)
      implements ControlMessage {}

  /** Makes the node write its promises again from memory, as their file is damaged. */
  public enum PromisesDamaged implements Command {
    INSTANCE
  }

  /** A task for the host's thread. */
  record Step(Runnable step) implements Command {

    /** Returns an actor whose messages are handled on the host's thread. */
    static <M> ActorRef<M> onMessage(
        ActorContext<Command> context, Class<M> type, Consumer<M> step) {
      return context.messageAdapter(type, message -> new Step(() -> step.accept(message)));
    }
  }

  private final PromiseKeeper keeper;
  private final LostPromises lostPromises = new LostPromises();
  private final NodeResources node;
  private final LocalReplicas replicas;
  private final CopyClaims claims;
  private final CopyReport report;

  private ReplicaHost(
      ActorContext<Command> context,
      NodeResources node,
      Set<ChunkId> owned,
      Set<ChunkId> doubted,
      Predicate<ChunkInfo> hasEnded) {
    super(context);
    this.node = node;
    keeper =
        node.store().onDisk()
            ? new PromiseKeeper(new Promises(), Optional.of(ledger()))
            : new PromiseKeeper(NodeMemory.get(context.getSystem()).promises(), Optional.empty());
    replicas = new LocalReplicas(context, node, keeper, doubted, hasEnded);
    claims = new CopyClaims(context, node, keeper, replicas, doubted, hasEnded);
    report = new CopyReport(node, owned, StoreHealth.get(context.getSystem()));
    replicas.startAll();
  }

  private ActorRef<PromiseLedger.Command> ledger() {
    ActorRef<PromiseLedger.Said> said =
        Step.onMessage(getContext(), PromiseLedger.Said.class, this::onLedgerSaid);
    return getContext().spawn(PromiseLedger.create(said), "promises");
  }

  /**
   * Creates the host of a node's replicas.
   *
   * @param owned the chunks that owners on this node serve; thread-safe
   * @param doubted receives the chunks whose copy here may be wrong or lost; thread-safe
   * @param hasEnded whether a chunk is so old that no owner may create it any more. The node
   *     forgets its dropped copies then, and refuses to make copies that owners take for existing
   */
  public static Behavior<Command> create(
      NodeResources node, Set<ChunkId> owned, Set<ChunkId> doubted, Predicate<ChunkInfo> hasEnded) {
    return Behaviors.supervise(
            Behaviors.<Command>setup(
                context -> new ReplicaHost(context, node, owned, doubted, hasEnded)))
        .onFailure(SupervisorStrategy.resume());
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(AskForCopy.class, does(claims::ask))
        .onMessage(ClaimCopy.class, does(claims::claim))
        .onMessage(DropCopy.class, does(replicas::drop))
        .onMessage(ListCopies.class, does(list -> list.replyTo().tell(report.list(list))))
        .onMessage(AskForFigures.class, does(ask -> ask.replyTo().tell(report.figures())))
        .onMessage(AreAllRead.class, does(ask -> ask.replyTo().tell(replicas.areRead())))
        .onMessage(Reload.class, does(message -> replicas.reload(message.chunk())))
        .onMessage(
            ForReplica.class, does(message -> replicas.tell(message.chunk(), message.command())))
        .onMessage(PutAside.class, does(this::putAside))
        .onMessage(PromisesDamaged.class, does(damaged -> keeper.renew()))
        .onMessage(Step.class, does(message -> message.step().run()))
        .build();
  }

  private <M> Function<M, Behavior<Command>> does(Consumer<M> step) {
    return message -> {
      step.accept(message);
      return this;
    };
  }

  private void putAside(PutAside command) {
    command.rival().ifPresentOrElse(claims::giveWay, () -> replicas.putAside(command.chunk()));
  }

  private void onLedgerSaid(PromiseLedger.Said said) {
    if (said instanceof PromiseLedger.Remembered remembered) {
      keeper.received(remembered);
      List.copyOf(node.published().keySet()).forEach(replicas::dropIfGone);
    } else if (said instanceof PromiseLedger.Noted noted) {
      keeper.received(noted);
    } else if (said instanceof PromiseLedger.Unreadable unreadable) {
      lostPromises.onUnreadable(getContext().getSystem(), unreadable.failure());
    }
  }
}
