package dev.ringo.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.catalog.Catalog;
import dev.ringo.client.internal.LeaseQueue.Read;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class LeaseQueueTest {
  private final AtomicLong now = new AtomicLong();
  private final List<CompletableFuture<Read>> reads = new ArrayList<>();
  private final List<String> sent = new ArrayList<>();
  private final LeaseQueue queue =
      new LeaseQueue(
          () -> {
            reads.add(new CompletableFuture<>());
            return reads.get(reads.size() - 1);
          },
          now::incrementAndGet);

  private void enqueue(String request) {
    CompletableFuture<Boolean> turn = new CompletableFuture<>();
    turn.minimalCompletionStage().thenRun(() -> sent.add(queue.tryPass() ? "overtaken" : request));
    queue.enqueue(turn);
  }

  @Test
  void requestsProceedInOrderOnceAReadCoversThem() {
    enqueue("a");
    reads.get(0).complete(Read.FAILED);
    assertThat(sent).isEmpty();

    enqueue("b");
    reads.get(1).complete(Read.ONCE);
    assertThat(sent).containsExactly("a");

    enqueue("c");
    now.addAndGet(Catalog.BUCKET_LEASE.toNanos());
    enqueue("d");
    reads.get(2).complete(Read.LEASED);
    assertThat(sent).containsExactly("a", "b", "c");

    reads.get(3).complete(Read.LEASED);
    assertThat(sent).containsExactly("a", "b", "c", "d");
    assertThat(queue.tryPass()).isTrue();
    assertThat(reads).hasSize(4);

    now.addAndGet(Catalog.BUCKET_LEASE.toNanos());
    assertThat(queue.tryPass()).isFalse();
  }
}
