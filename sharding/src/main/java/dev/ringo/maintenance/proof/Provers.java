package dev.ringo.maintenance.proof;

import akka.actor.typed.ActorRef;
import dev.ringo.cluster.Membership;
import dev.ringo.maintenance.proof.ChunkProver.Prove;
import dev.ringo.maintenance.proof.ChunkProver.Proven;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.request.RequestSender;
import dev.ringo.ring.ChunkId;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Sends requests to the nodes' {@link ChunkProver}s. */
record Provers(ClusterView view, NodeRpc rpc) {

  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(10);

  /**
   * Asks each reachable node once until one answers; empty if none does. All members ask in the
   * order of the ring, so usually only one replica hashes a chunk.
   */
  CompletionStage<Optional<Proven>> ask(
      ChunkId chunk, Function<ActorRef<Proven>, Prove> request, long deadline) {
    Membership members = view.membership();
    Comparator<NodeId> order = Comparator.comparing(node -> !members.isResponsive(node));
    return ask(members.nearest(chunk).stream().sorted(order).iterator(), request, deadline);
  }

  /** Asks all reachable nodes, and returns the replies of those that can prove the chunk. */
  CompletionStage<List<Proven>> askAll(
      Function<ActorRef<Proven>, Prove> request, Duration timeout) {
    return RequestSender.all(
            view.membership().reachable().stream()
                .map(node -> rpc.ask(node, ChunkProver.NAME, request, timeout))
                .toList())
        .thenApply(
            all -> all.stream().flatMap(Optional::stream).filter(it -> it.entries() > 0).toList());
  }

  private CompletionStage<Optional<Proven>> ask(
      Iterator<NodeId> nodes, Function<ActorRef<Proven>, Prove> request, long deadline) {

    // An unresponsive node must not use up the time of the others.
    long nanos = Math.min(ATTEMPT_TIMEOUT.toNanos(), (deadline - System.nanoTime()) / 2);
    if (nanos <= 0 || !nodes.hasNext()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return rpc.ask(nodes.next(), ChunkProver.NAME, request, Duration.ofNanos(nanos))
        .thenCompose(
            reply ->
                reply.filter(proven -> proven.entries() > 0).isPresent()
                    ? CompletableFuture.completedFuture(reply)
                    : ask(nodes, request, deadline));
  }
}
