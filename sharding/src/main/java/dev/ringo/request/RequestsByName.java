package dev.ringo.request;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.ringo.metadata.Catalog;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Resolves user-visible domain names to internal names for requests. */
public record RequestsByName(Catalog catalog, KnownChunks chunks) {

  /**
   * Sends a request to a domain, and resends it if this member's view was stale: the domain was
   * deleted and now has another internal name, or its first chunks have expired.
   *
   * @param failed creates the result if no node confirms in time whether the view was stale
   */
  public <T> CompletionStage<T> send(
      DomainName visibleName,
      Duration timeout,
      Function<Failure, T> failed,
      Function<DomainName, CompletionStage<T>> request) {
    DomainName internalName = catalog.current(visibleName);
    long first = chunks.first(internalName);
    return request
        .apply(internalName)
        .thenCompose(
            result -> {
              if (!FailedResult.isNoSuchDomain(result)) {
                return completedFuture(result);
              }
              return catalog
                  .resolveName(visibleName, timeout)
                  .thenCompose(
                      current -> {
                        if (current.isEmpty()) {
                          return completedFuture(failed.apply(Failure.NAME_LOOKUP_TIMEOUT));
                        }
                        boolean isSame =
                            current.get().equals(internalName)
                                && chunks.first(internalName) == first;
                        return isSame ? completedFuture(result) : request.apply(current.get());
                      });
            });
  }
}
