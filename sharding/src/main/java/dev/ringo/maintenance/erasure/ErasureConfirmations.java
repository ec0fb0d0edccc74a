package dev.ringo.maintenance.erasure;

import dev.ringo.cluster.ClusterView;
import dev.ringo.cluster.Feature;
import dev.ringo.replica.ErasedKeys;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Finds out which erasures of one version all nodes have completed. The others block a rollback.
 * Not thread-safe.
 */
final class ErasureConfirmations {

  private static final int MAX_PER_ROUND = 5000;
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

  private final ClusterView view;
  private final ErasedKeys erased;
  private CompletableFuture<Void> round = CompletableFuture.completedFuture(null);

  ErasureConfirmations(ClusterView view, ErasedKeys erased) {
    this.view = view;
    this.erased = erased;
  }

  /** Asks all nodes, unless nothing is unconfirmed or a node is missing. Does not block. */
  void poll() {
    if (!round.isDone() || erased.unconfirmed().findAny().isEmpty()) {
      return;
    }
    Set<NodeId> nodes = new HashSet<>(view.knownNodes());
    nodes.addAll(view.membership().addresses().keySet());
    nodes.add(view.self().orElseThrow().id());
    if (!view.membership().reachable().containsAll(nodes)) {
      return;
    }
    // These joined after an earlier confirmation, and cannot repeat it.
    nodes.removeAll(view.lacking(Feature.VERSION_ERASURES));
    Map<String, Long> asked = new HashMap<>();
    erased.unconfirmed().limit(MAX_PER_ROUND).forEach(it -> asked.put(it.id(), it.upTo()));
    CompletionStage<Stream<String>> done =
        CompletableFuture.completedFuture(asked.keySet().stream());
    for (NodeId node : nodes) {
      done = done.thenCombine(finishedOn(node, asked), (ids, there) -> ids.filter(there::contains));
    }
    round = done.thenAccept(ids -> ids.forEach(erased::confirm)).toCompletableFuture();
  }

  private CompletionStage<Set<String>> finishedOn(NodeId node, Map<String, Long> asked) {
    return view.<Eraser.GetProgress, Eraser.Progress>ask(
            node, Eraser.NAME, replyTo -> new Eraser.GetProgress(replyTo, asked), REPLY_TIMEOUT)
        .thenApply(reply -> reply.map(Eraser.Progress::finished).orElse(Set.of()));
  }
}
