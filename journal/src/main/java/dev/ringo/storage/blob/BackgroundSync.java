package dev.ringo.storage.blob;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/** An fsync on another thread, so that its caller can run a second one at the same time. */
public final class BackgroundSync {

  /** A blocking call that makes writes durable. */
  public interface Sync {
    void run() throws IOException;
  }

  static final BackgroundSync NONE = new BackgroundSync(completedFuture(null));

  /** The limits on pulls and on staged uploads bound the number of threads. */
  private static final Executor THREADS =
      Executors.newCachedThreadPool(
          task -> {
            Thread thread = new Thread(task, "ringo-sync");
            thread.setDaemon(true);
            return thread;
          });

  private final CompletableFuture<Void> done;

  private BackgroundSync(CompletableFuture<Void> done) {
    this.done = done;
  }

  static BackgroundSync start(Sync sync) {
    return new BackgroundSync(
        CompletableFuture.runAsync(
            () -> {
              try {
                sync.run();
              } catch (IOException e) {
                throw new CompletionException(e);
              }
            },
            THREADS));
  }

  boolean hasSucceeded() {
    return done.isDone() && !done.isCompletedExceptionally();
  }

  /** Blocks and fails as the fsync itself would. */
  void await() throws IOException {
    try {
      done.join();
    } catch (CompletionException e) {
      throw new IOException(e.getCause().getMessage(), e.getCause());
    }
  }
}
