package dev.ringo.testkit.harness;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

public final class InParallel {

  private InParallel() {}

  /**
   * Calls a function for each number in {@code [0, count)} on a thread pool. Throws the first
   * failure.
   */
  public static void run(int threads, int count, IntConsumer work) {
    ExecutorService executor = Executors.newFixedThreadPool(threads);
    try {
      List<CompletableFuture<Void>> all =
          IntStream.range(0, count)
              .mapToObj(i -> CompletableFuture.runAsync(() -> work.accept(i), executor))
              .toList();
      all.forEach(CompletableFuture::join);
    } catch (CompletionException e) {
      throw new IllegalStateException(e.getCause().getMessage(), e.getCause());
    } finally {
      executor.shutdownNow();
    }
  }
}
