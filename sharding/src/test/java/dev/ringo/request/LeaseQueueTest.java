package dev.ringo.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class LeaseQueueTest {
  private final List<CompletableFuture<Boolean>> syncs = new ArrayList<>();
  private final List<String> sent = new ArrayList<>();
  private final LeaseQueue queue =
      new LeaseQueue(
          () -> {
            syncs.add(new CompletableFuture<>());
            return syncs.get(syncs.size() - 1);
          });

  private void enqueue(String request, boolean isLeased) {
    CompletableFuture<Boolean> turn = new CompletableFuture<>();
    turn.minimalCompletionStage().thenRun(() -> sent.add(queue.isEmpty() ? "overtaken" : request));
    queue.enqueue(() -> isLeased, turn);
  }

  @Test
  void requestsProceedInOrderOnceASyncOrTheLeaseCoversThem() {
    enqueue("a", false);
    syncs.get(0).complete(false);
    assertThat(sent).isEmpty();

    enqueue("b", true);
    enqueue("c", false);
    enqueue("d", true);
    syncs.get(1).complete(true);
    assertThat(sent).containsExactly("a", "b");

    syncs.get(2).complete(true);
    assertThat(sent).containsExactly("a", "b", "c", "d");
    assertThat(queue.isEmpty()).isTrue();
    assertThat(syncs).hasSize(3);
  }
}
