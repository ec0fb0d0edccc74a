package dev.ringo.replica.blob;

import akka.actor.typed.ActorRef;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The nodes that may have a blob, and the actors that serve their blobs. Thread-safe. */
public interface BlobNodes {

  /** Returns the actor that serves the blobs of a node, if the node is a member. */
  Optional<ActorRef<BlobHost.Command>> hostOn(NodeId node);

  /** Returns all reachable nodes, first those on which the ring places the chunk's replicas. */
  List<NodeId> nearest(ChunkId chunk);

  /** Returns the given nodes followed by all other reachable nodes, without duplicates. */
  default List<NodeId> startingWith(List<NodeId> first, ChunkId chunk) {
    Set<NodeId> nodes = new LinkedHashSet<>(first);
    nodes.addAll(nearest(chunk));
    return new ArrayList<>(nodes);
  }

  static BlobNodes of(ClusterView view, NodeRpc rpc) {
    return new BlobNodes() {
      @Override
      public Optional<ActorRef<BlobHost.Command>> hostOn(NodeId node) {
        return rpc.<BlobHost.Command>actorOn(node, BlobHost.NAME)
            .or(() -> rpc.actorOnGateway(node, BlobHost.NAME));
      }

      @Override
      public List<NodeId> nearest(ChunkId chunk) {
        return view.membership().nearest(chunk);
      }
    };
  }
}
