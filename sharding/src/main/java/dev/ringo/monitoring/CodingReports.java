package dev.ringo.monitoring;

import akka.actor.typed.ActorRef;
import dev.ringo.format.coding.Slot;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.image.ClusterImage;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import dev.ringo.ring.Ring;
import dev.ringo.rpc.ControlMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells how far erasure coding has come, and whether the cluster has a place for it. */
public record CodingReports(Catalog catalog, ClusterView view, NodeRpc rpc) {

  /** The name of the actor that answers {@link GetProgress}, the same on every node. */
  public static final String NAME = "ringo-coding";

  /** Asks a node about the chunks that it represents in some domains. */
  public record GetProgress(List<DomainName> internalNames, ActorRef<Shares> replyTo)
      implements ControlMessage {}

  /** Has a share for each domain of which the node represents a chunk. */
  public record Shares(List<CodingProgress> domains) implements ControlMessage {}

  /** Returns the totals by internal name. They lack the shares of nodes that answer too late. */
  public CompletionStage<Map<DomainName, CodingProgress>> measure(
      List<DomainName> internalNames, Duration timeout) {
    Map<DomainName, CodingProgress> totals = new HashMap<>();
    internalNames.forEach(name -> totals.put(name, CodingProgress.none(name)));
    CompletionStage<Map<DomainName, CodingProgress>> all =
        CompletableFuture.completedFuture(totals);
    for (NodeId node :
        internalNames.isEmpty() ? List.<NodeId>of() : view.membership().reachable()) {
      all =
          all.thenCombine(
              rpc.<GetProgress, Shares>ask(
                  node, NAME, replyTo -> new GetProgress(internalNames, replyTo), timeout),
              (sums, reply) -> {
                reply.stream()
                    .flatMap(it -> it.domains().stream())
                    .forEach(
                        share ->
                            sums.computeIfPresent(
                                share.domain(), (name, sum) -> sum.plus(share, 1)));
                return sums;
              });
    }
    return all;
  }

  /** Returns what the cluster lacks for the fragments of a code; empty if it can place them. */
  public Optional<String> shortage(int k) {
    return view.image().stores().stream().anyMatch(it -> it.location().isInMemory())
        ? Optional.of("erasure coding needs nodes on disk, and this cluster has nodes in memory")
        : shortage(k, node -> true);
  }

  /** Returns why a node cannot leave: the others have no place for the fragments of a domain. */
  public Optional<String> obstacleToLeaving(NodeId leaving) {
    return catalog.chunkCounts().codesOn(leaving).stream()
        .flatMap(k -> shortage(k, node -> !node.equals(leaving)).stream())
        .findFirst()
        .map(lack -> "it has fragments of coded chunks, and without it " + lack);
  }

  private Optional<String> shortage(int k, Predicate<NodeId> isAvailable) {
    Ring ring = view.membership().ring();
    return shortage(
        k, ring.nodes().stream().filter(isAvailable.and(node -> !ring.isFull(node))), view.image());
  }

  /** Returns what some nodes lack to hold all fragments of a code; empty if they can. */
  static Optional<String> shortage(int k, Stream<NodeId> candidates, ClusterImage image) {
    Map<String, Long> nodes =
        candidates.collect(Collectors.groupingBy(image::failureDomainOf, Collectors.counting()));
    long places = nodes.values().stream().mapToLong(count -> Math.min(count, Slot.PARITY)).sum();
    int slots = k + Slot.PARITY;
    return places >= slots
        ? Optional.empty()
        : Optional.of(
            ("%s needs %d nodes, at most two in a zone, or without zones on a host. The running nodes with free space"
                    + " offer %d such places (%s). Bring back nodes that are missing or nearly full, or"
                    + " add %d more in zones or on hosts that have fewer than two")
                .formatted(Slot.codeName(k), slots, places, describe(nodes), slots - places));
  }

  private static String describe(Map<String, Long> nodes) {
    return nodes.entrySet().stream()
        .map(it -> it.getKey() + " has " + it.getValue())
        .sorted()
        .collect(Collectors.joining(", "));
  }
}
