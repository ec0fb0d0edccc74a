package dev.ringo.http.gateway.data;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Puts an item only after the previous one of its key is stored. If that has failed, the item is
 * skipped. Failures are kept, so the batch must take no further items after one.
 */
final class KeyOrder implements BatchStream.Put {

  private final BatchStream.Put put;
  private final Map<ByteBuffer, CompletionStage<ItemResult>> unstored = new ConcurrentHashMap<>();

  KeyOrder(BatchStream.Put put) {
    this.put = put;
  }

  @Override
  public CompletionStage<ItemResult> put(BatchItem.Valid item, long number) {
    ByteBuffer key = ByteBuffer.wrap(item.key());
    CompletionStage<ItemResult> previous = unstored.get(key);
    CompletionStage<ItemResult> result =
        previous == null
            ? put.put(item, number)
            : previous.thenCompose(
                it -> it.isStored() ? put.put(item, number) : completedFuture(ItemResult.SKIPPED));
    unstored.put(key, result);
    return result.thenApply(
        it -> {
          if (it.isStored()) {
            unstored.remove(key, result);
          }
          return it;
        });
  }
}
