package dev.ringo.request;

import dev.ringo.metadata.Catalog;
import dev.ringo.metadata.image.DomainImage;
import dev.ringo.model.FailedResult;
import dev.ringo.model.Failure;
import dev.ringo.retention.Decision;
import dev.ringo.ring.DomainName;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/** Chooses the internal names of new domains and tables. */
public final class NewNames {
  private NewNames() {}

  /**
   * Runs the creation of a domain or table under its next internal name. If another creator aborts
   * it, it joins that one, so that two creators never keep aborting each other.
   *
   * @param isSame whether an incomplete creation has the requested parameters and policy
   */
  public static <T> CompletionStage<T> withNewName(
      Catalog catalog,
      DomainName visibleName,
      Predicate<DomainImage> isSame,
      long deadline,
      Function<Failure, T> failed,
      Function<DomainName, CompletionStage<T>> creation) {
    return catalog
        .resolveNewName(visibleName, isSame, Deadlines.remaining(deadline))
        .thenCompose(
            name -> {
              if (name.isEmpty()) {
                return CompletableFuture.completedFuture(
                    failed.apply(Refusals.of(Decision.UNAVAILABLE)));
              }
              return creation
                  .apply(name.get())
                  .thenCompose(
                      result ->
                          result instanceof FailedResult
                                  && catalog.isDeleted(name.get())
                                  && deadline - System.nanoTime() > 0
                              ? withNewName(
                                  catalog, visibleName, any -> true, deadline, failed, creation)
                              : CompletableFuture.completedFuture(result));
            });
  }
}
