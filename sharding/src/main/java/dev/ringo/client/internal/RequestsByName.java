package dev.ringo.client.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.catalog.Catalog;
import dev.ringo.client.FailedResult;
import dev.ringo.client.Failure;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The requests to domains under the names that users gave them. */
record RequestsByName(Catalog catalog, KnownChunks chunks) {

  /**
   * Sends a request to a domain, and resends it if this member's knowledge was outdated: the domain
   * was deleted and now has another internal name, or its first chunks have expired.
   *
   * @param failed makes the result if no node says in time whether the knowledge was outdated
   */
  <T> CompletionStage<T> send(
      DomainName given,
      Duration timeout,
      Function<Failure, T> failed,
      Function<DomainName, CompletionStage<T>> request) {
    DomainName kept = catalog.current(given);
    long first = chunks.first(kept);
    return request
        .apply(kept)
        .thenCompose(
            result -> {
              if (!FailedResult.isNoSuchDomain(result)) {
                return completedFuture(result);
              }
              return catalog
                  .askForName(given, timeout)
                  .thenCompose(
                      now -> {
                        if (now.isEmpty()) {
                          return completedFuture(failed.apply(Failure.NAME_LOOKUP_TIMEOUT));
                        }
                        boolean isSame = now.get().equals(kept) && chunks.first(kept) == first;
                        return isSame ? completedFuture(result) : request.apply(now.get());
                      });
            });
  }
}
