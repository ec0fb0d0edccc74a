package dev.ringo.http.gateway.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.Metadata;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.model.WriteResult;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

final class KeyOrderTest {

  private final Map<Long, CompletableFuture<ItemResult>> sent = new HashMap<>();
  private final KeyOrder order =
      new KeyOrder(
          (item, number) -> sent.computeIfAbsent(number, any -> new CompletableFuture<>()));

  private CompletionStage<ItemResult> put(char key, long number) {
    return order.put(
        new BatchItem.Valid(new byte[] {(byte) key}, new byte[0], Metadata.NONE, Optional.empty()),
        number);
  }

  @Test
  void anItemWaitsOnlyForItsOwnKeyAndIsSkippedIfThatFails() {
    put('a', 0);
    put('a', 1);
    put('b', 2);
    CompletionStage<ItemResult> last = put('a', 3);
    assertThat(sent).containsOnlyKeys(0L, 2L);

    sent.get(0L).complete(ItemResult.ofTable(new WriteResult.Written(1)));
    ItemResult failure = ItemResult.error(ErrorCode.TIMEOUT, "Unknown.");
    sent.get(1L).complete(failure);

    assertThat(last).isCompletedWithValue(ItemResult.SKIPPED);
    assertThat(put('a', 4)).isCompletedWithValue(ItemResult.SKIPPED);
    assertThat(sent).containsOnlyKeys(0L, 1L, 2L);
  }
}
