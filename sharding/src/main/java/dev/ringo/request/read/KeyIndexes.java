package dev.ringo.request.read;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.model.GetOptions;
import dev.ringo.model.ReadException;
import dev.ringo.model.ValueResult;
import dev.ringo.model.ValuesResult;
import dev.ringo.objects.search.DomainIndex;
import dev.ringo.objects.search.KeyHistory;
import dev.ringo.objects.search.KeySearch;
import dev.ringo.objects.search.Matches;
import dev.ringo.request.Deadlines;
import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Searches the key indexes of domains, which are given by their internal names. Stages fail with a
 * {@link ReadException}.
 */
public record KeyIndexes(Reads reads, Executor executor, GetOptions options) {

  /**
   * Returns the key indexes of a domain, for one timeout. Searches ignore the time span of the
   * options.
   */
  public DomainIndex index(DomainName domain) {
    long deadline = deadline();
    return new DomainIndex((searches, maxBytes) -> search(domain, searches, maxBytes, deadline));
  }

  private CompletionStage<List<Matches>> search(
      DomainName domain, List<KeySearch> searches, int maxBytes, long deadline) {
    if (deadline - System.nanoTime() <= 0) {
      return failedFuture(
          new ReadException(
              new Failure(
                  Failure.Reason.TIMEOUT,
                  "timed out searching the versions of a key: try again later")));
    }
    return Deadlines.retry(remaining -> reads.search(domain, searches, maxBytes, options), deadline)
        // Even a local answer continues on a new stack, as a long history takes many searches.
        .thenApplyAsync(
            result -> ((ValuesResult.Found<Matches>) FailedResult.orThrow(result)).values(),
            executor);
  }

  /** Runs searches, and again if an entry is erased or compacted between them. */
  public <T> CompletionStage<T> consistently(Supplier<CompletionStage<T>> searches) {
    return Deadlines.<ValueResult<T>>retry(
            remaining ->
                completedFuture(searches)
                    .thenCompose(Supplier::get)
                    .<ValueResult<T>>thenApply(ValueResult.Found::new)
                    .exceptionallyCompose(
                        thrown ->
                            thrown.getCause() instanceof DomainIndex.EntryGoneException gone
                                ? completedFuture(
                                    new ValueResult.Failed<>(
                                        new Failure(Failure.Reason.BUSY, gone.getMessage())))
                                : failedFuture(thrown)),
            deadline())
        .thenApply(result -> ((ValueResult.Found<T>) FailedResult.orThrow(result)).value());
  }

  /** Runs a query on a key's history as of now. */
  public <T> CompletionStage<T> query(
      DomainName domain, byte[] key, Function<KeyHistory, CompletionStage<T>> query) {
    return consistently(() -> index(domain).history(key).thenCompose(query));
  }

  private long deadline() {
    return System.nanoTime() + options.timeout().toNanos();
  }
}
