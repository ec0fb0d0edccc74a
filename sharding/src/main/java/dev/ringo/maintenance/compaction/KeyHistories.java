package dev.ringo.maintenance.compaction;

import dev.ringo.lookup.ValueSearch.Mode;
import dev.ringo.maintenance.erasure.ReplicaActors;
import dev.ringo.model.FailedResult;
import dev.ringo.model.GetOptions;
import dev.ringo.model.ReadException;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult;
import dev.ringo.model.ValuesResult.Found;
import dev.ringo.objects.ObjectEntry;
import dev.ringo.request.read.Reads;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Reads all entries of many keys of a bucket. Blocks, and throws unless they are complete. */
record KeyHistories(Reads reads, DomainName bucket) {
  static final GetOptions OPTIONS =
      GetOptions.within(Duration.ofSeconds(20)).raw().skippingExpired();

  /** The number of keys that are read concurrently. */
  static final int PARALLELISM = 64;

  /** Passes each key with its entries in log order, which are read as the stream is consumed. */
  void forEach(List<byte[]> keys, BiConsumer<byte[], Stream<ObjectEntry>> consumer) {
    for (int from = 0; from < keys.size(); from += PARALLELISM) {
      List<byte[]> batch = keys.subList(from, Math.min(keys.size(), from + PARALLELISM));
      List<CompletionStage<ValuesResult<Value>>> gets =
          batch.stream().map(key -> reads.get(bucket, key, Mode.ALL, OPTIONS)).toList();
      gets.forEach(ReplicaActors::await);
      for (int i = 0; i < batch.size(); i++) {
        // Together, large inline values exceed the client's budget for replies on every attempt.
        boolean repeatsAlone = FailedResult.isRetryable(ReplicaActors.await(gets.get(i)));
        byte[] key = batch.get(i);
        consumer.accept(
            key, entriesOf(repeatsAlone ? reads.get(bucket, key, Mode.ALL, OPTIONS) : gets.get(i)));
      }
    }
  }

  /** Streams the entries of one key. */
  Stream<ObjectEntry> of(byte[] key) {
    return entriesOf(reads.get(bucket, key, Mode.ALL, OPTIONS));
  }

  private Stream<ObjectEntry> entriesOf(CompletionStage<ValuesResult<Value>> get) {
    return Stream.iterate(
            Optional.of(await(get)),
            Optional::isPresent,
            page ->
                page.flatMap(Found::more).map(ValuesResult.Cursor::next).map(KeyHistories::await))
        .flatMap(page -> page.orElseThrow().values().stream())
        .map(KeyHistories::entryOf);
  }

  private static Found<Value> await(CompletionStage<ValuesResult<Value>> get) {
    Found<Value> page = (Found<Value>) FailedResult.orThrow(ReplicaActors.await(get));
    if (page.incomplete().isPresent()) {
      throw new ReadException(page.incomplete().get());
    }
    return page;
  }

  static ObjectEntry entryOf(Value value) {
    return new ObjectEntry(value.entry(), value.chunkNumber(), value.length(), value.metadata());
  }
}
