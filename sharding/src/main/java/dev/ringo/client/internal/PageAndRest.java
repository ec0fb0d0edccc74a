package dev.ringo.client.internal;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import dev.ringo.replica.KeyPage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** A page of a long answer, and the request for the next page, if there is one. */
public record PageAndRest<T>(T page, Optional<Ask<T>> rest) {

  /** A request for a page. */
  public interface Ask<T> {
    CompletionStage<PageAndRest<T>> page();
  }

  /** Streams all pages, each requested when the stream needs it. */
  public static <T> Source<T, NotUsed> all(Ask<T> first) {
    return Source.<Optional<Ask<T>>, T>unfoldAsync(
            Optional.of(first),
            next ->
                next.isEmpty()
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : next.get()
                        .page()
                        .thenApply(found -> Optional.of(Pair.create(found.rest(), found.page()))))
        .mapError(CompletionException.class, Throwable::getCause);
  }

  /**
   * Streams keys in their order.
   *
   * @param after the key before the first one
   * @param ask takes the last known key and the size of a page, {@code most}
   */
  public static Source<byte[], NotUsed> keys(
      byte[] after, int most, BiFunction<byte[], Integer, CompletionStage<KeyPage>> ask) {
    return all(() -> keysAfter(after, most, ask)).mapConcat(keys -> keys);
  }

  private static CompletionStage<PageAndRest<List<byte[]>>> keysAfter(
      byte[] last, int most, BiFunction<byte[], Integer, CompletionStage<KeyPage>> ask) {
    return ask.apply(last, most)
        .thenApply(
            page -> {
              List<byte[]> keys = page.keys();
              Optional<Ask<List<byte[]>>> rest =
                  page.hasMore()
                      ? Optional.of(() -> keysAfter(keys.get(keys.size() - 1), most, ask))
                      : Optional.empty();
              return new PageAndRest<>(keys, rest);
            });
  }
}
