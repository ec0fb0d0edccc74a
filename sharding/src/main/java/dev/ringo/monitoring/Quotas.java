package dev.ringo.monitoring;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorSystem;
import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.view.ClusterView;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.monitoring.HealthHost.DomainSizes;
import dev.ringo.monitoring.HealthHost.GetSizesOf;
import dev.ringo.retention.RetentionPolicy;
import dev.ringo.ring.DomainName;
import dev.ringo.ring.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Knows which domains have reached their quotas. Each member polls the nodes' {@link SizeTotals}
 * for the domains that have one, so a put only reads memory. Without quotas, nothing is sent. All
 * names are internal ones. Thread-safe.
 */
public final class Quotas {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /** Shorter than the interval, so that polls do not overlap. */
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private static final int DOMAINS_PER_REQUEST = 100;

  private final Catalog catalog;
  private final ClusterView view;
  private final NodeRpc rpc;
  private final Map<DomainName, Long> usedBytes = new ConcurrentHashMap<>();

  public Quotas(Catalog catalog, ClusterView view, NodeRpc rpc) {
    this.catalog = catalog;
    this.view = view;
    this.rpc = rpc;
  }

  /** Polls until the system terminates. */
  public void start(ActorSystem<?> system) {
    system
        .scheduler()
        .scheduleWithFixedDelay(INTERVAL, INTERVAL, this::poll, system.executionContext());
  }

  /** Returns a domain's quota in bytes, if its last known size has reached it. */
  public OptionalLong reached(DomainName domain) {
    Long used = usedBytes.get(domain);
    if (used == null) {
      return OptionalLong.empty();
    }
    OptionalLong quota = catalog.policy(domain).bucket().quota();
    return used >= quota.orElse(Long.MAX_VALUE) ? quota : OptionalLong.empty();
  }

  /** Explains why a domain accepts no new data, and what to do; empty if it does. */
  public Optional<String> refusal(DomainName domain) {
    OptionalLong quota = reached(domain);
    return quota.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the quota of %s bytes is used up: delete data and wait a few minutes, or raise it with 'ringo quota'"
                .formatted(quota.getAsLong()));
  }

  /** Updates the sizes of the domains with quotas. Never fails. */
  public CompletionStage<Void> poll() {
    List<DomainName> limited = catalog.withQuotas();
    usedBytes.keySet().retainAll(Set.copyOf(limited));
    return measure(limited, TIMEOUT).thenAccept(sizes -> limited.forEach(it -> update(it, sizes)));
  }

  private void update(DomainName domain, ReportedSizes sizes) {
    RetentionPolicy policy = catalog.policy(domain);
    long expired = policy.first() - policy.expired().retained().size();
    long chunks = catalog.find(domain).map(it -> it.chunks() - expired).orElse(0L);
    usedBytes.put(domain, sizes.estimate(domain, chunks, usedBytes.getOrDefault(domain, 0L)));
  }

  /** Asks the reachable nodes for the sizes of domains, with or without quotas. Never fails. */
  public CompletionStage<ReportedSizes> measure(List<DomainName> domains, Duration timeout) {
    CompletionStage<ReportedSizes> sum = completedFuture(new ReportedSizes());
    for (int from = 0; from < domains.size(); from += DOMAINS_PER_REQUEST) {
      List<DomainName> page =
          List.copyOf(domains.subList(from, Math.min(domains.size(), from + DOMAINS_PER_REQUEST)));
      for (NodeId node : view.membership().reachable()) {
        sum =
            sum.thenCombine(
                rpc.<GetSizesOf, DomainSizes>ask(
                    node, HealthHost.NAME, replyTo -> new GetSizesOf(page, replyTo), timeout),
                ReportedSizes::add);
      }
    }
    return sum;
  }
}
