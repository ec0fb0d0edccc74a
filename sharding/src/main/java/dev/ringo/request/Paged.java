package dev.ringo.request;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import dev.ringo.model.Failure;
import dev.ringo.model.ReadException;
import dev.ringo.replica.read.KeyPage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** A page of results, and the request for the next page, if there is one. */
public record Paged<T>(T page, Optional<PageRequest<T>> nextPage) {

  /** A request for a page. */
  public interface PageRequest<T> {
    CompletionStage<Paged<T>> page();
  }

  /** Streams all pages, each requested when the stream needs it. */
  public static <T> Source<T, NotUsed> all(PageRequest<T> first) {
    return Source.<Optional<PageRequest<T>>, T>unfoldAsync(
            Optional.of(first),
            next ->
                next.isEmpty()
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : next.get()
                        .page()
                        .thenApply(
                            found -> Optional.of(Pair.create(found.nextPage(), found.page()))))
        .mapError(CompletionException.class, Throwable::getCause);
  }

  /**
   * Streams keys in ascending order.
   *
   * @param after exclusive lower bound
   * @param fetch fetches a page, given the last key seen and the page size
   */
  public static Source<byte[], NotUsed> keys(
      byte[] after, int max, BiFunction<byte[], Integer, CompletionStage<KeyPage>> fetch) {
    return all(() -> keysAfter(after, max, fetch)).mapConcat(keys -> keys);
  }

  private static CompletionStage<Paged<List<byte[]>>> keysAfter(
      byte[] last, int max, BiFunction<byte[], Integer, CompletionStage<KeyPage>> fetch) {
    return fetch
        .apply(last, max)
        .thenApply(
            page -> {
              List<byte[]> keys = page.keys();
              Optional<PageRequest<List<byte[]>>> nextPage =
                  page.hasMore()
                      ? Optional.of(() -> keysAfter(keys.get(keys.size() - 1), max, fetch))
                      : Optional.empty();
              return new Paged<>(keys, nextPage);
            });
  }

  public static <T> PageRequest<T> failing(Failure failure) {
    return () -> CompletableFuture.failedFuture(new ReadException(failure));
  }
}
