package dev.ringo.replica.host;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.replica.host.ReplicaHost.FindReplicaReply;
import dev.ringo.replica.store.NodeReplicas;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.replication.ChunkState;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.Optional;

/**
 * Has an unreadable replica quarantined once another one is known to have all committed entries, so
 * that the owner replaces it. Polls until then, or until the replica is readable again. A replica
 * of a deleted or expired chunk needs no other replica.
 *
 * <p>Once the loss of entries is accepted, the readable part of the replica takes part in the
 * unclean election instead.
 */
public final class Quarantine extends AbstractBehavior<Quarantine.Command> {

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);

  sealed interface Command {}

  private enum Poll implements Command {
    INSTANCE
  }

  private record Synced(boolean isCurrent) implements Command {}

  private record Replied(FindReplicaReply reply) implements Command {}

  private final ChunkId chunk;
  private final NodeId self;
  private final NodeReplicas published;
  private final StoreHealth health;
  private final ActorRef<ReplicaHost.Command> host;
  private final ActorRef<FindReplicaReply> onReply;
  private final Runnable acceptLoss;
  private final NodeRpc rpc;
  private final Catalog catalog;
  private long polls;

  private Quarantine(
      ActorContext<Command> context,
      ChunkId chunk,
      NodeId self,
      NodeRpc rpc,
      Catalog catalog,
      NodeReplicas published,
      StoreHealth health,
      ActorRef<ReplicaHost.Command> host,
      Runnable acceptLoss) {
    super(context);
    this.chunk = chunk;
    this.self = self;
    this.published = published;
    this.health = health;
    this.host = host;
    this.acceptLoss = acceptLoss;
    this.rpc = rpc;
    this.catalog = catalog;
    onReply = context.messageAdapter(FindReplicaReply.class, Replied::new);
    context.getSelf().tell(Poll.INSTANCE);
  }

  static Behavior<Command> create(
      ChunkId chunk,
      NodeId self,
      NodeRpc rpc,
      Catalog catalog,
      NodeReplicas published,
      StoreHealth health,
      ActorRef<ReplicaHost.Command> host,
      Runnable acceptLoss) {
    return Behaviors.setup(
        context ->
            new Quarantine(
                context, chunk, self, rpc, catalog, published, health, host, acceptLoss));
  }

  /** Whether another replica can replace the one on a node, which must not be the last in sync. */
  static boolean canReplace(FindReplicaReply.Found other, NodeId unreadable, ChunkState state) {
    boolean isLastInSync =
        state.inSync().size() == 1 && state.inSync().get(0).node().equals(unreadable);
    return !isLastInSync
        && !other.isDamaged()
        && other.log().holds(state.committed())
        && (other.isClosed() ? state.replicas() : state.inSync()).contains(other.replica());
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Poll.INSTANCE, this::onPoll)
        .onMessage(Synced.class, this::onSynced)
        .onMessage(Replied.class, this::onReply)
        .build();
  }

  private Behavior<Command> onPoll() {
    if (published.containsKey(chunk)) {
      return Behaviors.stopped();
    }
    // An old image may list replicas as in sync that have missed entries since.
    getContext()
        .pipeToSelf(catalog.sync(), (isSynced, failure) -> new Synced(failure == null && isSynced));
    return this;
  }

  private Behavior<Command> onSynced(Synced synced) {
    if (synced.isCurrent()) {
      Optional<ChunkState> state = catalog.states().find(chunk);
      if (state.isEmpty()) {
        return quarantine();
      } else if (state.get().status() == ChunkState.Status.UNCLEAN
          && state.get().nodes().contains(self)
          && health.hasLostEvents(chunk)) {
        host.tell(new ReplicaHost.Task(acceptLoss));
        return Behaviors.stopped();
      } else if (++polls == 2) {
        getContext()
            .getLog()
            .error(
                "The replica of {} cannot be read, and no other replica is known to be complete: it is left in place",
                chunk);
      }
      state.get().nodes().stream()
          .filter(other -> !other.equals(self))
          .forEach(
              other ->
                  rpc.tell(other, ReplicaHost.NAME, new ReplicaHost.FindReplica(chunk, onReply)));
    }
    getContext().scheduleOnce(POLL_INTERVAL, getContext().getSelf(), Poll.INSTANCE);
    return this;
  }

  private Behavior<Command> onReply(Replied message) {
    Optional<FindReplicaReply.Found> other = message.reply().found();
    Optional<ChunkState> state = catalog.states().find(chunk);
    return other.isPresent() && state.isPresent() && canReplace(other.get(), self, state.get())
        ? quarantine()
        : this;
  }

  private Behavior<Command> quarantine() {
    host.tell(new ReplicaHost.QuarantineReplica(chunk));
    return Behaviors.stopped();
  }
}
