package dev.ringo.client.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.catalog.Catalog;
import dev.ringo.client.FailedResult;
import dev.ringo.client.Failure;
import dev.ringo.client.GetOptions;
import dev.ringo.client.PutOptions;
import dev.ringo.client.PutResult;
import dev.ringo.client.internal.LeaseQueue.Read;
import dev.ringo.cluster.ClusterView;
import dev.ringo.objects.Bucket;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Holds back a native request until this member knows whether its domain is a bucket, and with
 * which default retention. Does nothing in a cluster without buckets and S3 ports. Takes internal
 * names. Thread-safe.
 */
final class PolicyGate {
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY_BACKOFF = Duration.ofMillis(100);
  private static final int MAX_IDLE_DOMAINS = 10_000;

  private static final Failure UNCONFIRMED =
      new Failure(
          Failure.Reason.UNAVAILABLE,
          "timed out reading the domain's policy from a majority of the nodes, which a cluster with"
              + " S3 buckets requires: try again");
  private static final Failure TERMINATED =
      new Failure(Failure.Reason.UNAVAILABLE, RequestSender.TERMINATED);

  private final Catalog catalog;
  private final ClusterView view;
  private final RequestSender requests;
  private final Map<DomainName, DomainLease> leases = new ConcurrentHashMap<>();
  private volatile boolean isTerminated;

  PolicyGate(Catalog catalog, ClusterView view, RequestSender requests) {
    this.catalog = catalog;
    this.view = view;
    this.requests = requests;
  }

  /** Refuses the requests that wait, now or later, because no policy can be read any more. */
  void onTerminated() {
    isTerminated = true;
    leases.values().forEach(lease -> lease.queue.refuseAll());
  }

  private Optional<Failure> refusalUnless(boolean isRead) {
    return isRead ? Optional.empty() : Optional.of(isTerminated ? TERMINATED : UNCONFIRMED);
  }

  /**
   * Sends a put with the rest of its timeout.
   *
   * @param bytes size that counts as in flight while it waits
   */
  CompletionStage<PutResult> put(
      DomainName domain,
      int bytes,
      PutOptions options,
      Function<PutOptions, CompletionStage<PutResult>> put) {
    if (view.buckets().isPossible() ? leaseOf(domain).queue.tryPass() : isIdle(domain)) {
      return put.apply(options);
    }
    long deadline = System.nanoTime() + options.timeout().toNanos();
    return leaseOf(domain)
        .await(
            bytes,
            options.timeout(),
            PutResult.NotStored::new,
            () -> put.apply(options.withTimeout(Erasures.remaining(deadline))));
  }

  /** Puts may still be waiting from before buckets were ruled out, and must not be overtaken. */
  private boolean isIdle(DomainName domain) {
    DomainLease lease = leases.get(domain);
    return lease == null || !lease.queue.hasWaiters();
  }

  /** Sends a get or a key listing. One that may be stale reads the policy in the background. */
  <T> CompletionStage<T> lookUp(
      DomainName domain,
      GetOptions options,
      Function<Failure, T> failed,
      Supplier<CompletionStage<T>> read) {
    if (options.isRaw() || isReadable(domain)) {
      return read.get();
    }
    DomainLease lease = leaseOf(domain);
    if (options.read() == GetOptions.Read.ANY) {
      lease.queue.renew();
      return lease.send(read);
    }
    return lease.await(0, options.timeout(), failed, read);
  }

  /** Reads a page of a scan. Even a raw or stale one must allow for compaction. */
  <T> CompletionStage<T> scan(
      DomainName domain,
      GetOptions options,
      Function<Failure, T> failed,
      Supplier<CompletionStage<T>> read) {
    return isReadable(domain)
        ? read.get()
        : leaseOf(domain).await(0, options.timeout(), failed, read);
  }

  /** Once a bucket allows removals, no further change affects its reads. */
  private boolean isReadable(DomainName domain) {
    return !view.buckets().isPossible()
        || new Bucket(domain, catalog.policy(domain)).mayRemoveNativeValues()
        || leaseOf(domain).queue.tryPass();
  }

  private DomainLease leaseOf(DomainName domain) {
    if (leases.size() > MAX_IDLE_DOMAINS && !leases.containsKey(domain)) {
      leases.values().removeIf(lease -> lease.queue.isIdle());
    }
    return leases.computeIfAbsent(domain, DomainLease::new);
  }

  private final class DomainLease {
    private final DomainName domain;
    private final LeaseQueue queue = new LeaseQueue(this::readPolicy, System::nanoTime);

    /** Tells a client member, which has no list of the domains, that this one exists. */
    private volatile boolean hasServed;

    DomainLease(DomainName domain) {
      this.domain = domain;
    }

    /** A creation does not wait for leases, so there are none until it is complete. */
    private CompletionStage<Read> readPolicy() {
      if (!view.buckets().isPossible()) {
        return view.after(Duration.ZERO, () -> completedFuture(Read.ONCE));
      }
      boolean existed = hasServed || catalog.find(domain).isPresent();
      return catalog
          .resolveName(domain, READ_TIMEOUT)
          .exceptionally(thrown -> Optional.empty())
          .thenCompose(
              name ->
                  name.isEmpty()
                      ? view.after(RETRY_BACKOFF, () -> completedFuture(Read.FAILED))
                      : completedFuture(existed && !mayBeStaged() ? Read.LEASED : Read.ONCE));
    }

    private boolean mayBeStaged() {
      return catalog.find(domain).isEmpty() && catalog.policy(domain).stagesBucket();
    }

    <T> CompletionStage<T> await(
        int bytes,
        Duration timeout,
        Function<Failure, T> failed,
        Supplier<CompletionStage<T>> request) {
      CompletableFuture<Boolean> turn = new CompletableFuture<>();
      CompletableFuture<Optional<Failure>> refusal =
          requests
              .<Optional<Failure>>admit(
                  bytes,
                  requests.checkNodes(),
                  Optional::of,
                  () -> turn.thenApply(PolicyGate.this::refusalUnless),
                  (outcome, nanos) -> {})
              .toCompletableFuture();
      // Chained first, so that the request is sent within its turn.
      CompletionStage<T> result =
          refusal.thenCompose(
              it -> it.isPresent() ? completedFuture(failed.apply(it.get())) : send(request));
      if (!refusal.isDone()) {
        queue.enqueue(turn.completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS));
      }
      if (isTerminated) {
        queue.refuseAll();
      }
      return result;
    }

    <T> CompletionStage<T> send(Supplier<CompletionStage<T>> request) {
      return request
          .get()
          .thenApply(
              result -> {
                if (!(result instanceof FailedResult)) {
                  hasServed = true;
                }
                return result;
              });
    }
  }
}
