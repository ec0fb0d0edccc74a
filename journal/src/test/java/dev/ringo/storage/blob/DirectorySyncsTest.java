package dev.ringo.storage.blob;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.file.FileAccess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DirectorySyncsTest {
  private static final int CALLERS = 8;

  private final CompletableFuture<Boolean> firstSucceeds = new CompletableFuture<>();
  private final AtomicInteger forced = new AtomicInteger();
  private final AtomicInteger failed = new AtomicInteger();
  private final DirectorySyncs syncs =
      new DirectorySyncs(
          new FileAccess() {
            @Override
            public void forceDirectory(Path directory) throws IOException {
              if (forced.incrementAndGet() == 1 && !firstSucceeds.join()) {
                throw new IOException("Input/output error");
              }
            }
          });

  private void sync() {
    try {
      syncs.sync(Path.of("chunk"));
    } catch (IOException e) {
      failed.incrementAndGet();
    }
  }

  private void syncConcurrently(boolean succeeds) throws InterruptedException {
    List<Thread> callers = Stream.generate(() -> new Thread(this::sync)).limit(CALLERS).toList();
    for (Thread caller : callers) {
      caller.start();
      while (caller.isAlive() && caller.getState() != Thread.State.WAITING) {
        caller.join(1);
      }
    }
    firstSucceeds.complete(succeeds);
    for (Thread caller : callers) {
      caller.join();
    }
  }

  @Test
  void callersThatArriveDuringASyncShareTheNextOne() throws InterruptedException {
    syncConcurrently(true);
    assertThat(forced).hasValue(2);
    assertThat(failed).hasValue(0);
  }

  @Test
  void aFailureReachesAllWaitingCallersButNoLaterOne() throws InterruptedException {
    syncConcurrently(false);
    sync();
    assertThat(forced).hasValue(2);
    assertThat(failed).hasValue(CALLERS);
  }
}
