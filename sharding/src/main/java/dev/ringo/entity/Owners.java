package dev.ringo.entity;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.PoisonPill;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.cluster.sharding.typed.ClusterShardingSettings;
import akka.cluster.sharding.typed.ShardingMessageExtractor;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.typed.Cluster;
import com.typesafe.config.ConfigFactory;
import dev.ringo.cluster.Membership;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.clock.ClusterClock;
import dev.ringo.metadata.host.MetadataLog;
import dev.ringo.metadata.view.Announcements;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.Connectivity;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.monitoring.LoadTotals;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.read.OwnerMessage;
import dev.ringo.replica.read.OwnerMessage.ForChunk;
import dev.ringo.replica.read.OwnerMessage.Request;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.rpc.DataMessage;
import dev.ringo.rpc.DataTransport;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * Entry point to the sharded owners of the cluster. A node that stores replicas also runs owners;
 * any other member only sends requests to them.
 */
public final class Owners {

  static final String REGION = "sharding/" + ChunkOwner.TYPE_KEY.name();

  private final ClusterView view;
  private final NodeRpc rpc;
  private final DataTransport transport;
  private final ActorRef<OwnerMessage> region;

  public Owners(
      ActorSystem<?> system,
      DataTransport transport,
      MetadataLog log,
      Announcements announcements,
      ClusterView view,
      NodeRpc rpc,
      Connectivity connectivity,
      ClusterClock clock,
      Catalog catalog,
      LocalReplicaInventory local,
      LoadTotals totals,
      LongSupplier typicalLatency) {
    this.view = view;
    this.rpc = rpc;
    OwnerServices services =
        new OwnerServices(
            transport,
            log,
            view,
            rpc,
            connectivity,
            clock,
            catalog,
            local,
            totals,
            typicalLatency,
            this::route);
    OwnerSettings settings = OwnerSettings.from(system.settings().config());
    NodeLimits limits = NodeLimits.of(system, view, rpc, clock, catalog, local, settings);
    Entity<OwnerMessage, OwnerMessage> entity =
        Entity.of(
                ChunkOwner.TYPE_KEY,
                context ->
                    ChunkOwner.create(
                        services,
                        ChunkId.parse(context.getEntityId()),
                        context.getShard(),
                        settings,
                        limits))
            .withSettings(shardingSettings(system))
            .withRole(Membership.STORE_ROLE)
            .withMessageExtractor(new ByChunk())
            .withStopMessage(ChunkOwner.Stop.INSTANCE)
            .withAllocationStrategy(
                new RingAllocation(
                    view,
                    connectivity,
                    Cluster.get(system).selfMember().address(),
                    OwnerSettings.MAX_CONCURRENT_REBALANCES,
                    announcements::publish));
    region = ClusterSharding.get(system).init(entity);
    this.transport = transport;
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseClusterShardingShutdownRegion(),
            "stop-last-region",
            this::stopRegionIfLast);
  }

  private static ClusterShardingSettings shardingSettings(ActorSystem<?> system) {
    return ClusterShardingSettings.fromConfig(
        ConfigFactory.parseResources(Owners.class.getClassLoader(), "ringo-owners.conf")
            .withFallback(system.settings().config().getConfig("akka.cluster.sharding")));
  }

  /**
   * A region would wait until the phase times out for another one to take its buffered messages.
   */
  private CompletionStage<Done> stopRegionIfLast() {
    Set<NodeId> successors = new HashSet<>(view.membership().ring().nodes());
    successors.retainAll(view.membership().reachable());
    view.ownNode().ifPresent(successors::remove);
    if (successors.isEmpty()) {
      Adapter.toClassic(region).tell(PoisonPill.getInstance(), akka.actor.ActorRef.noSender());
    }
    return completedFuture(Done.done());
  }

  /**
   * Sends a request to the owner of its chunk: directly to the node where the owner should be, if
   * that is reachable. The region of any node forwards it to the right one.
   */
  public void tell(Request request) {
    if (view.membership().stores().isEmpty() && view.self().isPresent()) {
      // Until this node has joined, the region would keep logging warnings. The sender retries.
      return;
    }
    Optional<ActorRef<OwnerMessage>> expected = expectedRegion(request.chunk());
    if (expected.isEmpty()
        || !(request instanceof DataMessage)
        || !transport.tellDirectly(expected.get(), request)) {
      expected.orElse(region).tell(request);
    }
  }

  /** Sends a message that needs no reply to the owner of its chunk. */
  public void route(ForChunk message) {
    region.tell(message);
  }

  /** That region needs no coordinator, which may be moving, to find its own shards. */
  private Optional<ActorRef<OwnerMessage>> expectedRegion(ChunkId chunk) {
    Membership membership = view.membership();
    return Optional.of(membership.ring())
        .filter(ring -> !ring.isEmpty())
        .map(ring -> ring.ownerOf(chunk.shard()))
        .filter(membership.reachable()::contains)
        .flatMap(node -> rpc.actorOn(node, REGION));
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
