package dev.ringo.replica.host;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akka.japi.function.Function;
import dev.ringo.replica.NodeResources;
import dev.ringo.replica.Replica;
import dev.ringo.replica.store.DiskForecast;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.replica.store.TreeRoot;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.EpochRuns;
import dev.ringo.replication.Protocol;
import dev.ringo.replication.ReplicaId;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.ChunkSpan;
import dev.ringo.ring.DomainName;
import dev.ringo.rpc.ControlMessage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The host of a node's replicas, which also answers for replicas that the node does not have. */
public final class ReplicaHost extends AbstractBehavior<ReplicaHost.Command> {

  /** The name of the actor, the same on every node. */
  public static final String NAME = "ringo-replicas";

  public sealed interface Command extends ControlMessage
      permits FindReplica,
          ClaimReplica,
          DropReplica,
          ListReplicas,
          GetStats,
          AreAllLoaded,
          Reload,
          Reopen,
          ForReplica,
          QuarantineReplica,
          Task {}

  /** Asks for this node's replica of a chunk. One that cannot be read yet causes no reply. */
  public record FindReplica(ChunkId chunk, ActorRef<FindReplicaReply> replyTo) implements Command {}

  public record FindReplicaReply(Optional<Found> found) implements ControlMessage {

    /**
     * A readable replica.
     *
     * @param isDamaged whether it has known damage other than unfound entries
     * @param hasHoles whether it has any damaged entry, or may have an incomplete blob
     */
    public record Found(
        ReplicaId replica, EpochRuns log, boolean isClosed, boolean isDamaged, boolean hasHoles) {}
  }

  /** Claims a replica for an owner. Creates it if it is new, but not if it was lost or dropped. */
  public record ClaimReplica(Protocol.Claim claim, ActorRef<Replica.ClaimReply> replyTo)
      implements Command {}

  /**
   * Drops a replica for the owner of an epoch, once the node's metadata image does not list it.
   *
   * @param remaining empty if the chunk was deleted or has expired
   */
  public record DropReplica(
      ReplicaId replica, ChunkId chunk, Epoch epoch, Optional<Remaining> remaining)
      implements Command {

    /** The owner's log, and the replicas that have all its committed entries. */
    public record Remaining(EpochRuns log, List<ReplicaId> holders) {}

    public DropReplica(ReplicaId replica, ChunkId chunk, Epoch epoch) {
      this(replica, chunk, epoch, Optional.empty());
    }
  }

  /**
   * Asks for the replicas on this node in the order of their chunks' ids.
   *
   * @param of the domain whose replicas to list; empty for all replicas
   * @param chunks the chunks to list
   * @param after the chunk of the last replica in the previous reply; empty for the first replicas
   */
  public record ListReplicas(
      Optional<DomainName> of,
      ChunkSpan chunks,
      Optional<ChunkId> after,
      ActorRef<ReplicaList> replyTo)
      implements Command {

    public ListReplicas(
        Optional<DomainName> of, Optional<ChunkId> after, ActorRef<ReplicaList> replyTo) {
      this(of, ChunkSpan.ALL, after, replyTo);
    }
  }

  /** A page of replicas; {@code more} if others may follow. */
  public record ReplicaList(List<ReplicaStatus> replicas, boolean more) implements ControlMessage {

    /**
     * The state of a replica.
     *
     * @param list the chunk's replicas in the node's metadata image
     * @param open whether the chunk accepts more entries
     * @param closing whether it has the seal, but does not know yet that the next chunk exists
     * @param counts whether the replica is in sync. If not, it is catching up or about to be
     *     dropped
     * @param owner whether the chunk's owner is on this node, and serves requests
     * @param last last index of the replica's log
     * @param committed index up to which the replica knows its log to be committed
     * @param behind number of committed entries that the replica does not have yet
     * @param blockedAt index of an entry that another replica needs and that is damaged here; 0 if
     *     there is none
     * @param started when the replica started, in epoch seconds
     * @param roots results of the replica's last scrubs, the newest first
     */
    public record ReplicaStatus(
        ChunkInfo info,
        boolean open,
        boolean closing,
        List<ReplicaId> list,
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

  /** Makes a replica read its file again, after the file was repaired. */
  public record Reload(ChunkId chunk) implements Command {}

  /** Makes the node forget what it knows of a replica, and read its files as after a start. */
  public record Reopen(ChunkId chunk) implements Command {}

  /** Forwards a command to the current replica of a chunk, if there is one. */
  public record ForReplica(ChunkId chunk, Replica.Command command) implements Command {}

  /** Quarantines the files of an unreadable replica that may be abandoned. */
  public record QuarantineReplica(ChunkId chunk) implements Command {}

  /** Asks whether all replicas that existed at startup are loaded. */
  public record AreAllLoaded(ActorRef<Boolean> replyTo) implements Command {}

  public record GetStats(ActorRef<NodeStats> replyTo) implements Command {}

  /**
   * The statistics of a node, in bytes; {@code replicas} is the number of its replicas, and {@code
   * owners} the number of chunks that owners on it serve.
   *
   * @param activeReplicas the replicas that have an actor; the others are passivated
   */
  public record NodeStats(
      long stored,
      long limit,
      int replicas,
      int owners,
      long heap,
      StoreHealth.Report disk,
      Optional<DiskForecast> forecast,
      int activeReplicas)
      implements ControlMessage {}

  /** A task for the host's thread. */
  record Task(Runnable action) implements Command {

    /** Returns an actor whose messages are handled on the host's thread. */
    static <M> ActorRef<M> onMessage(
        ActorContext<Command> context, Class<M> type, Consumer<M> step) {
      return context.messageAdapter(type, message -> new Task(() -> step.accept(message)));
    }
  }

  private final LocalReplicas replicas;
  private final ReplicaClaims claims;
  private final ReplicaReport report;

  private ReplicaHost(
      ActorContext<Command> context, NodeResources node, Set<ChunkId> owned, Set<ChunkId> suspect) {
    super(context);
    replicas = new LocalReplicas(context, node, suspect);
    ActorRef<Command> self = context.getSelf();
    claims =
        new ReplicaClaims(
            context,
            step -> self.tell(new Task(step)),
            node.store(),
            node.published(),
            node.metadata(),
            node.health(),
            node.blobs(),
            replicas,
            suspect,
            new ParkedRequests<>(),
            new ParkedRequests<>());
    report =
        new ReplicaReport(
            node.store(),
            node.published(),
            node.metadata(),
            node.limit(),
            node.active(),
            owned,
            node.health());
    node.metadata().subscribe(chunk -> self.tell(new Task(() -> onStateChanged(chunk))));
    replicas.startAll();
  }

  /**
   * Creates the host of a node's replicas.
   *
   * @param owned the chunks that owners on this node serve; thread-safe
   * @param suspect receives the chunks whose replica here may be wrong or lost; thread-safe
   */
  public static Behavior<Command> create(
      NodeResources node, Set<ChunkId> owned, Set<ChunkId> suspect) {
    return Behaviors.supervise(
            Behaviors.<Command>setup(context -> new ReplicaHost(context, node, owned, suspect)))
        .onFailure(SupervisorStrategy.resume());
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(FindReplica.class, handler(claims::find))
        .onMessage(ClaimReplica.class, handler(claims::claim))
        .onMessage(DropReplica.class, handler(replicas::drop))
        .onMessage(ListReplicas.class, handler(list -> list.replyTo().tell(report.list(list))))
        .onMessage(GetStats.class, handler(request -> request.replyTo().tell(report.stats())))
        .onMessage(
            AreAllLoaded.class, handler(request -> request.replyTo().tell(replicas.areAllLoaded())))
        .onMessage(Reload.class, handler(message -> replicas.reload(message.chunk())))
        .onMessage(Reopen.class, handler(message -> replicas.reopen(message.chunk())))
        .onMessage(
            ForReplica.class, handler(message -> replicas.tell(message.chunk(), message.command())))
        .onMessage(QuarantineReplica.class, handler(it -> replicas.quarantine(it.chunk())))
        .onMessage(Task.class, handler(message -> message.action().run()))
        .build();
  }

  private <M> Function<M, Behavior<Command>> handler(Consumer<M> step) {
    return message -> {
      step.accept(message);
      replicas.advance();
      return this;
    };
  }

  private void onStateChanged(ChunkId chunk) {
    replicas.resumeDrop(chunk);
    replicas.recreateIfLost(chunk);
    claims.resume(chunk);
  }
}
