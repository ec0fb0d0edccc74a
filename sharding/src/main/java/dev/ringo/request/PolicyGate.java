package dev.ringo.request;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.view.NodeRpc;
import dev.ringo.model.Failure;
import dev.ringo.model.GetOptions;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Holds back a request until this member knows whether its domain exists, and with which bucket
 * settings and erasures. Takes internal names. Thread-safe.
 */
public final class PolicyGate {
  private static final Duration RETRY_BACKOFF = Duration.ofMillis(100);
  private static final Failure UNCONFIRMED =
      new Failure(
          Failure.Reason.UNAVAILABLE,
          "timed out waiting for a majority of the nodes to confirm the domain's metadata: try again");
  private static final Failure TERMINATED =
      new Failure(Failure.Reason.UNAVAILABLE, RequestSender.TERMINATED);

  private final Catalog catalog;
  private final NodeRpc rpc;
  private final RequestSender requests;
  private final LeaseQueue puts = new LeaseQueue(this::sync);
  private final LeaseQueue reads = new LeaseQueue(this::sync);
  private volatile boolean isTerminated;

  public PolicyGate(Catalog catalog, NodeRpc rpc, RequestSender requests) {
    this.catalog = catalog;
    this.rpc = rpc;
    this.requests = requests;
  }

  /** Refuses the requests that wait, now or later. */
  public void onTerminated() {
    isTerminated = true;
    refuseAll();
  }

  private void refuseAll() {
    puts.refuseAll();
    reads.refuseAll();
  }

  private CompletionStage<Boolean> sync() {
    return catalog
        .sync()
        .thenCompose(
            isSynced -> {
              if (isSynced) {
                return completedFuture(true);
              } else if (catalog.isInMinority()) {
                refuseAll();
              }
              return rpc.after(RETRY_BACKOFF, () -> completedFuture(false));
            });
  }

  /**
   * Sends a put with the rest of its timeout.
   *
   * @param bytes size that counts as in flight while it waits
   */
  public CompletionStage<PutResult> put(
      DomainName domain,
      int bytes,
      PutOptions options,
      Function<PutOptions, CompletionStage<PutResult>> put) {
    if (puts.isEmpty() && catalog.isLeased(domain)) {
      return put.apply(options);
    }
    long deadline = System.nanoTime() + options.timeout().toNanos();
    return await(
        puts,
        domain,
        bytes,
        options.timeout(),
        refusal ->
            refusal.isPresent()
                ? completedFuture(new PutResult.NotStored(refusal.get()))
                : put.apply(options.withTimeout(Deadlines.remaining(deadline))));
  }

  /** Sends a write to a table, in order. The request gets the reason to fail, if there is one. */
  public <T> CompletionStage<T> writeTable(
      DomainName table,
      int bytes,
      Duration timeout,
      Function<Optional<Failure>, CompletionStage<T>> write) {
    return puts.isEmpty() && catalog.isLeased(table)
        ? write.apply(Optional.empty())
        : await(puts, table, bytes, timeout, write.compose(PolicyGate::ignoreAbsence));
  }

  /** Like {@link #writeTable}, for a fetch. One that may be stale does not wait. */
  public <T> CompletionStage<T> readTable(
      DomainName table, GetOptions options, Function<Optional<Failure>, CompletionStage<T>> read) {
    return options.read() == GetOptions.Read.ANY || catalog.isLeased(table)
        ? read.apply(Optional.empty())
        : await(reads, table, 0, options.timeout(), read.compose(PolicyGate::ignoreAbsence));
  }

  /** A request to a table resolves the name in its turn, and may find a successor. */
  private static Optional<Failure> ignoreAbsence(Optional<Failure> refusal) {
    return refusal.filter(failure -> !failure.equals(Failure.NO_SUCH_DOMAIN));
  }

  /**
   * Sends a read of a domain with the rest of its timeout. Even one that may be stale must allow
   * for erasures and compaction. A minority needs no lease, and marks its replies.
   */
  public <T> CompletionStage<T> read(
      DomainName domain,
      GetOptions options,
      Function<Failure, T> failed,
      Function<GetOptions, CompletionStage<T>> read) {
    if (catalog.isInMinority() || catalog.isLeased(domain)) {
      return read.apply(options);
    }
    long deadline = System.nanoTime() + options.timeout().toNanos();
    return await(
        reads,
        domain,
        0,
        options.timeout(),
        refusal ->
            refusal.isEmpty() || catalog.isInMinority()
                ? read.apply(options.withTimeout(Deadlines.remaining(deadline)))
                : completedFuture(failed.apply(refusal.get())));
  }

  private <T> CompletionStage<T> await(
      LeaseQueue queue,
      DomainName domain,
      int bytes,
      Duration timeout,
      Function<Optional<Failure>, CompletionStage<T>> request) {
    CompletableFuture<Boolean> turn = new CompletableFuture<>();
    CompletableFuture<Optional<Failure>> refusal =
        requests
            .<Optional<Failure>>admit(
                bytes,
                requests.checkNodes(),
                Optional::of,
                () -> turn.thenApply(isCurrent -> refusalOf(domain, isCurrent)),
                (outcome, nanos) -> {})
            .toCompletableFuture();
    // Chained first, so that the request is sent within its turn.
    CompletionStage<T> result = refusal.thenCompose(request);
    if (!refusal.isDone()) {
      queue.enqueue(
          () -> catalog.isLeased(domain),
          turn.completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS));
    }
    if (isTerminated) {
      refuseAll();
    }
    return result;
  }

  private Optional<Failure> refusalOf(DomainName domain, boolean isCurrent) {
    if (isCurrent) {
      return Optional.of(Failure.NO_SUCH_DOMAIN).filter(any -> catalog.isAbsent(domain));
    }
    return Optional.of(isTerminated ? TERMINATED : requests.checkNodes().orElse(UNCONFIRMED));
  }
}
