package dev.ringo.maintenance.compaction;

import dev.ringo.format.EntryHead;
import dev.ringo.format.EntryScan;
import dev.ringo.format.file.MetadataCodec;
import dev.ringo.maintenance.erasure.ReplicaActors;
import dev.ringo.model.FailedResult;
import dev.ringo.model.GetOptions;
import dev.ringo.model.Value;
import dev.ringo.model.ValuesResult;
import dev.ringo.model.ValuesResult.Found;
import dev.ringo.objects.ObjectEntry;
import dev.ringo.objects.search.EntryFilter;
import dev.ringo.objects.search.KeySearch;
import dev.ringo.objects.search.Matches;
import dev.ringo.objects.search.Positions;
import dev.ringo.request.Deadlines;
import dev.ringo.request.read.Reads;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Reads the heads of all entries of many keys of a bucket. Blocks, and throws unless they are
 * complete.
 */
record KeyHistories(Reads reads, DomainName bucket) {
  static final GetOptions OPTIONS =
      GetOptions.within(Duration.ofSeconds(20)).raw().skippingExpired();

  /** The number of keys in one search, which keeps it within 128 KiB. */
  static final int KEYS_PER_SEARCH = 30;

  private static final int REPLY_BYTES = 256 * 1024;

  /**
   * Passes each of some distinct keys with its entries in log order, which are read as the stream
   * is consumed.
   */
  void forEach(List<byte[]> keys, BiConsumer<byte[], Stream<ObjectEntry>> consumer) {
    List<byte[]> sorted = keys.stream().sorted(Arrays::compareUnsigned).toList();
    for (int next = 0; next < sorted.size(); ) {
      List<byte[]> batch = sorted.subList(next, Math.min(sorted.size(), next + KEYS_PER_SEARCH));
      for (Matches first : search(batch, Positions.ALL)) {
        byte[] key = sorted.get(next++);
        consumer.accept(key, entriesOf(key, first));
      }
    }
  }

  /** Streams the entries of one key. */
  Stream<ObjectEntry> of(byte[] key) {
    return entriesOf(key, page(key, Positions.ALL));
  }

  private Stream<ObjectEntry> entriesOf(byte[] key, Matches first) {
    return Stream.iterate(
            Optional.of(first),
            Optional::isPresent,
            last ->
                last.filter(it -> it.next() != 0)
                    .map(it -> page(key, Positions.ALL.from(it.next()))))
        .flatMap(page -> page.orElseThrow().list().stream())
        .map(match -> entryOf(match.scan(), match.chunk()));
  }

  private Matches page(byte[] key, Positions range) {
    return search(List.of(key), range).get(0);
  }

  /** Returns a page for each of the first keys, at least for one. */
  private List<Matches> search(List<byte[]> keys, Positions range) {
    List<KeySearch> searches =
        keys.stream()
            .map(key -> KeySearch.all(key, EntryFilter.ANY, range, KeySearch.Detail.HEAD))
            .toList();
    ValuesResult<Matches> result =
        ReplicaActors.await(
            Deadlines.retry(
                remaining ->
                    reads.lookUp(
                        bucket,
                        OPTIONS,
                        (name, rest) -> reads.search(name, searches, REPLY_BYTES, rest)),
                System.nanoTime() + OPTIONS.timeout().toNanos()));
    return ((Found<Matches>) FailedResult.orThrow(result)).values();
  }

  static ObjectEntry entryOf(EntryScan head, long chunk) {
    return new ObjectEntry(
        head.frame().id(), chunk, EntryHead.valueLength(head), MetadataCodec.fromEntry(head));
  }

  static ObjectEntry entryOf(Value value) {
    return new ObjectEntry(value.entry(), value.chunkNumber(), value.length(), value.metadata());
  }
}
