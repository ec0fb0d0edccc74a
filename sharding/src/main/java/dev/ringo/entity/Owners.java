package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.cluster.sharding.typed.ShardingMessageExtractor;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.typed.Cluster;
import dev.ringo.cluster.Membership;
import dev.ringo.extension.OnePerSystem;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.Connectivity;
import dev.ringo.replica.read.OwnerMessage;
import dev.ringo.replica.read.OwnerMessage.ForChunk;
import dev.ringo.replica.read.OwnerMessage.Request;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.Ring;
import dev.ringo.rpc.DataMessage;
import dev.ringo.rpc.DataTransport;
import java.util.Optional;

/**
 * Entry point to the sharded owners of the cluster. A node that stores replicas also runs owners;
 * any other member only sends requests to them.
 */
public final class Owners implements Extension {

  private static final ExtensionId<Owners> ID = new OnePerSystem<>(Owners::new);

  static final String REGION = "sharding/" + ChunkOwner.TYPE_KEY.name();

  private final ClusterView view;
  private final DataTransport transport;
  private final ActorRef<OwnerMessage> region;
  private final Optional<ReconcileScheduler> scheduler;

  private Owners(ActorSystem<?> system) {
    view = ClusterView.get(system);
    Catalog.get(system);
    OwnerSettings settings = OwnerSettings.from(system.settings().config());
    NodeLimits limits = NodeLimits.of(system, settings);
    Entity<OwnerMessage, OwnerMessage> entity =
        Entity.of(
                ChunkOwner.TYPE_KEY,
                context ->
                    ChunkOwner.create(
                        ChunkId.parse(context.getEntityId()), context.getShard(), settings, limits))
            .withRole(Membership.STORE_ROLE)
            .withMessageExtractor(new ByChunk())
            .withStopMessage(ChunkOwner.Stop.INSTANCE)
            .withAllocationStrategy(
                new RingAllocation(
                    view,
                    Connectivity.get(system),
                    Cluster.get(system).selfMember().address(),
                    settings.maxConcurrentRebalances()));
    region = ClusterSharding.get(system).init(entity);
    transport = DataTransport.get(system);
    scheduler = view.self().map(node -> ReconcileScheduler.start(system, settings, region::tell));
    view.self().ifPresent(node -> StartCheck.start(system));
  }

  public static Owners get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /**
   * Sends a request to the owner of its chunk: directly to the node where the owner should be, if
   * there is a connection. The region of any node forwards it to the right one.
   */
  public void tell(Request request) {
    if (view.membership().stores().isEmpty() && scheduler.isPresent()) {
      // Until this node has joined, the region would keep logging warnings. The sender retries.
      return;
    }
    if (!(request instanceof DataMessage) || !tellDirectly(request)) {
      region.tell(request);
    }
  }

  /** Sends a message from one owner to another. */
  void route(ForChunk message) {
    region.tell(message);
  }

  /** Returns this node's reconciliation work; empty on a member that stores no replicas. */
  public Optional<ReconcileStats> reconcileStats() {
    return scheduler.map(ReconcileScheduler::stats);
  }

  private boolean tellDirectly(Request request) {
    Ring ring = view.membership().ring();
    return !ring.isEmpty()
        && view.<OwnerMessage>actorOn(ring.ownerOf(request.chunk().shard()), REGION)
            .filter(owners -> transport.tellDirectly(owners, request))
            .isPresent();
  }

  /** The mapping of chunk ids to entities, and of their top bits to shards, without envelopes. */
  private static final class ByChunk extends ShardingMessageExtractor<OwnerMessage, OwnerMessage> {

    @Override
    public String entityId(OwnerMessage message) {
      return message instanceof ForChunk sent ? sent.chunk().toString() : "";
    }

    @Override
    public String shardId(String entityId) {
      return Integer.toString(ChunkId.shardOf(entityId));
    }

    @Override
    public OwnerMessage unwrapMessage(OwnerMessage message) {
      return message;
    }
  }
}
