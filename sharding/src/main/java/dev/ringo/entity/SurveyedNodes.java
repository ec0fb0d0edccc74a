package dev.ringo.entity;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.ActorContext;
import dev.ringo.catalog.Catalog;
import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Membership;
import dev.ringo.replica.OwnerMessage;
import dev.ringo.replica.ReplicaHost;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.replication.Epoch;
import dev.ringo.replication.PreparedCreation;
import dev.ringo.replication.ReplicaId;
import dev.ringo.replication.ReplicaSet;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.StoreId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/** The members of the cluster, which the takeover of a chunk asks for their replicas. */
final class SurveyedNodes implements PreparedCreation.Nodes {

  private final ClusterView view;
  private final Catalog catalog;
  private final ChunkId chunk;
  private final ActorRef<ReplicaHost.FindReplicaReply> replyAdapter;

  SurveyedNodes(ActorContext<OwnerMessage> context, ChunkId chunk) {
    this.view = ClusterView.get(context.getSystem());
    this.catalog = Catalog.get(context.getSystem());
    this.chunk = chunk;
    this.replyAdapter =
        context.messageAdapter(ReplicaHost.FindReplicaReply.class, ChunkOwner.SurveyReplied::new);
  }

  @Override
  public Map<NodeId, ?> members() {
    return view.membership().addresses();
  }

  @Override
  public boolean isReachable(NodeId node) {
    return view.membership().reachable().contains(node);
  }

  /** Whether a claim cannot let a rolled-back replica outvote an absent one. */
  boolean mayElect(ReplicaSet replicas) {
    List<StoreId> stores =
        replicas.members().stream().map(it -> new StoreId(it.node(), it.store())).toList();
    return view.image()
        .awaitedAfterRollback(stores::contains, view.membership()::contains)
        .isEmpty();
  }

  @Override
  public void ask(NodeId node, long survey, Optional<Epoch> epoch) {
    view.tell(
        node, ReplicaHost.NAME, new ReplicaHost.FindReplica(chunk, survey, epoch, replyAdapter));
  }

  @Override
  public List<NodeId> placement(ChunkInfo info) {
    return view.membership().ring().placementOfNew(chunk, replicaCount(info));
  }

  @Override
  public List<ReplicaId> candidates() {
    Membership membership = view.membership();
    return membership.ring().placementOfNew(chunk, ChunkInfo.ALL).stream()
        .map(node -> new ReplicaId(node, membership.stores().get(node), 0))
        .toList();
  }

  @Override
  public int replicaCount(ChunkInfo info) {
    return catalog.replicaCount(info);
  }

  @Override
  public long now() {
    return System.nanoTime();
  }

  @Override
  public long newNumber() {
    return ThreadLocalRandom.current().nextLong();
  }
}
