package dev.ringo.client.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.client.Failure;
import dev.ringo.cluster.ClusterView;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides whether a read that a replica flagged as possibly incomplete really is. The flag outlives
 * a forced recovery, so the {@link UnmergedNodes} decide. Their verdict is reused briefly, because
 * it costs a request to every node. Thread-safe.
 */
final class CompletenessCheck {

  /** Far less than the time that a chunk waits for its replicas before it continues. */
  static final Duration MAX_AGE = Duration.ofMillis(500);

  private static final Duration MAX_WAIT = Duration.ofSeconds(5);
  private static final int MAX_DOMAINS = 10_000;

  /** The result of a read, and the nodes that may have more; none if it is complete. */
  record Checked<T>(T result, List<String> nodes) {
    Optional<Failure> ifIncomplete(Failure failure) {
      return nodes.isEmpty() ? Optional.empty() : Optional.of(failure.withMissing(nodes));
    }
  }

  private record Verdict(List<String> nodes, long askedNanos, Object topology) {}

  private final BiFunction<DomainName, Duration, CompletionStage<List<String>>> unmerged;
  private final Supplier<?> topology;
  private final LongSupplier nanos;
  private final Map<DomainName, Verdict> verdicts = new ConcurrentHashMap<>();

  CompletenessCheck(ClusterView view) {
    this(
        new UnmergedNodes(view)::of,
        () -> List.of(view.membership().reachable(), view.missing(), view.lastNodes()),
        System::nanoTime);
  }

  /** Creates a check whose verdicts hold only while {@code topology} returns equal values. */
  CompletenessCheck(
      BiFunction<DomainName, Duration, CompletionStage<List<String>>> unmerged,
      Supplier<?> topology,
      LongSupplier nanos) {
    this.unmerged = unmerged;
    this.topology = topology;
    this.nanos = nanos;
  }

  /**
   * Runs a read and checks its result. A flagged result counts as complete only if the read began
   * after the verdict, because entries may return in between. So the read may run twice.
   */
  <T> CompletionStage<Checked<T>> read(
      DomainName domain,
      long deadlineNanos,
      Supplier<CompletionStage<T>> read,
      Predicate<T> isFlagged) {
    Verdict earlier = verdicts.get(domain);
    return read.get()
        .thenCompose(
            result -> {
              if (!isFlagged.test(result)) {
                return completedFuture(new Checked<>(result, List.of()));
              } else if (earlier != null && holds(earlier)) {
                return completedFuture(new Checked<>(result, earlier.nodes()));
              }
              Object before = topology.get();
              return ask(domain, deadlineNanos)
                  .thenCompose(
                      nodes ->
                          nodes.isEmpty()
                              ? read(
                                  domain,
                                  deadlineNanos,
                                  read,
                                  isFlagged.and(again -> !before.equals(topology.get())))
                              : completedFuture(new Checked<>(result, nodes)));
            });
  }

  private boolean holds(Verdict verdict) {
    return nanos.getAsLong() - verdict.askedNanos() < MAX_AGE.toNanos()
        && verdict.topology().equals(topology.get());
  }

  private CompletionStage<List<String>> ask(DomainName domain, long deadlineNanos) {
    long now = nanos.getAsLong();
    Object before = topology.get();
    // A verdict that blames slow nodes is too old to be reused.
    long wait = Math.max(MAX_AGE.toNanos(), Math.min(deadlineNanos - now, MAX_WAIT.toNanos()));
    return unmerged
        .apply(domain, Duration.ofNanos(wait))
        .thenApply(
            nodes -> {
              if (verdicts.size() >= MAX_DOMAINS) {
                verdicts.clear();
              }
              verdicts.put(domain, new Verdict(nodes, now, before));
              return nodes;
            });
  }
}
