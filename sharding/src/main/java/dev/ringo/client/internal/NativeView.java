package dev.ringo.client.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ringo.client.Failure;
import dev.ringo.client.GetOptions;
import dev.ringo.client.KeysResult;
import dev.ringo.client.ReadException;
import dev.ringo.client.Scan;
import dev.ringo.client.ScanCursor;
import dev.ringo.client.ScanResult;
import dev.ringo.client.Value;
import dev.ringo.client.ValuesResult;
import dev.ringo.client.ValuesResult.Found;
import dev.ringo.format.TimeSpan;
import dev.ringo.lookup.ValueSearch.Mode;
import dev.ringo.objects.Attributes;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.EntryKind;
import dev.ringo.objects.ObjectException;
import dev.ringo.objects.ObjectHistory;
import dev.ringo.replica.KeyPage;
import dev.ringo.ring.DomainName;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Turns raw reads of a bucket into what the native API shows: the live versions with content, as
 * values without attributes. Entries identify themselves, so this also works on a member that does
 * not know yet that the domain is a bucket. Results from other domains pass unchanged.
 *
 * @param domain the internal name
 */
record NativeView(ClusterClient client, DomainName domain, GetOptions options) {

  /** Number of keys whose state is read at once. */
  private static final int PARALLELISM = 32;

  private static final Failure FIXED_END =
      new Failure(
          Failure.Reason.INVALID,
          "a scan of a bucket with a fixed end would omit the objects that were overwritten later:"
              + " scan without an end, or allow a partial result");

  private Bucket bucket() {
    return new Bucket(domain, client.catalog.policy(domain));
  }

  /** A version in the requested time span may have been removed outside it. */
  private ObjectLog log() {
    return new ObjectLog(client, options.atAnyTime());
  }

  private boolean hasAllTimes() {
    return options.times().equals(TimeSpan.ALWAYS);
  }

  private static boolean hasAttributes(Value value) {
    return !value.metadata().attributes().isEmpty();
  }

  private static EntryKind kindOf(Value value) {
    return Attributes.of(value.metadata()).kind();
  }

  private boolean mayBeHidden(Value value) {
    return !Attributes.of(value.metadata()).isNative() || bucket().mayRemoveNativeValues();
  }

  /** Returns a live version as the native API shows it. */
  private static Value present(Value value) {
    return hasAttributes(value)
        ? value.assembled().withMetadata(Attributes.NONE.applyTo(value.metadata()))
        : value;
  }

  /**
   * Converts the result of a get.
   *
   * @param firstChunk the chunk from which it has read
   */
  CompletionStage<ValuesResult<Value>> values(
      byte[] key, Mode mode, long firstChunk, ValuesResult<Value> raw) {
    if (!(raw instanceof Found<Value> page) || (page.more().isEmpty() && isPlain(page.values()))) {
      return completedFuture(raw);
    }
    return orFailed(completedFuture(page).thenCompose(any -> convert(key, mode, firstChunk, page)));
  }

  private boolean isPlain(List<Value> values) {
    for (Value value : values) {
      if (hasAttributes(value)) {
        return false;
      }
    }
    return !bucket().mayRemoveNativeValues();
  }

  private CompletionStage<ValuesResult<Value>> convert(
      byte[] key, Mode mode, long firstChunk, Found<Value> page) {
    if (page.values().stream().noneMatch(this::mayBeHidden)) {
      return filter(key, page, Optional.empty());
    }
    client.catalog.refreshPolicyIfStale(domain);
    if (mode == Mode.NEWEST) {
      return newest(key, page.values().get(0));
    } else if (mode == Mode.ALL && firstChunk == 0 && hasAllTimes() && page.more().isEmpty()) {
      return filter(
          key,
          page,
          Optional.of(ObjectHistory.of(page.values().stream().map(ObjectLog::entryOf).toList())));
    }
    // The values are read after the history, or an overwrite in between would hide both versions.
    return log()
        .history(domain, key)
        .thenCompose(
            history ->
                client
                    .getFrom(domain, key, firstChunk, options.raw())
                    .thenCompose(again -> filter(key, again, Optional.of(history))))
        .thenApply(
            all ->
                mode == Mode.FIRST && all instanceof Found<Value> found
                    ? single(found.values().stream().findFirst())
                    : all);
  }

  private CompletionStage<ValuesResult<Value>> newest(byte[] key, Value last) {
    CompletionStage<Optional<StoredObject>> newest =
        hasAllTimes()
            ? log().current(bucket(), key, Optional.of(last))
            : log().newestIn(domain, key, options.times());
    return newest.thenApply(
        found ->
            single(
                found.filter(it -> !it.version().isDeleteMarker()).map(it -> present(it.value()))));
  }

  private static ValuesResult<Value> single(Optional<Value> value) {
    return new Found<>(value.stream().toList(), Optional.empty());
  }

  /** Filters a page and the following ones. The history is read when a page first needs it. */
  private CompletionStage<ValuesResult<Value>> filter(
      byte[] key, ValuesResult<Value> raw, Optional<ObjectHistory> history) {
    if (!(raw instanceof Found<Value> page)) {
      return completedFuture(raw);
    } else if (history.isEmpty() && page.values().stream().anyMatch(this::mayBeHidden)) {
      return log().history(domain, key).thenCompose(read -> filter(key, page, Optional.of(read)));
    }
    List<Value> values =
        page.values().stream()
            .filter(value -> history.isEmpty() || isShown(value, history.get()))
            .map(NativeView::present)
            .toList();
    Optional<ValuesResult.Cursor> more =
        page.more()
            .map(
                cursor ->
                    () -> orFailed(cursor.next().thenCompose(next -> filter(key, next, history))));
    if (values.isEmpty() && !page.values().isEmpty() && page.incomplete().isPresent()) {
      return completedFuture(new ValuesResult.Failed<>(page.incomplete().get()));
    }
    return values.isEmpty() && more.isPresent()
        ? more.get().next()
        : completedFuture(new Found<>(values, more, page.incomplete()));
  }

  /** The history decides, as this member may not know yet that native values can be removed. */
  private static boolean isShown(Value value, ObjectHistory history) {
    return kindOf(value).hasContent() && history.isLive(ObjectLog.entryOf(value));
  }

  /**
   * Keeps the keys whose current version has content.
   *
   * @param next reads the raw page after a key, if a whole page is dropped
   */
  CompletionStage<KeysResult> keys(
      KeysResult raw, int max, Function<byte[], CompletionStage<KeysResult>> next) {
    return bucket().policy().marksBucket()
        ? keys(raw, max, next, System.nanoTime() + options.timeout().toNanos())
            .exceptionally(thrown -> new KeysResult.SearchFailed(failureOf(thrown)))
        : completedFuture(raw);
  }

  private CompletionStage<KeysResult> keys(
      KeysResult raw, int max, Function<byte[], CompletionStage<KeysResult>> next, long deadline) {
    if (!(raw instanceof KeysResult.Keys found)) {
      return completedFuture(raw);
    } else if (deadline - System.nanoTime() <= 0) {
      return completedFuture(
          new KeysResult.SearchFailed(
              new Failure(
                  Failure.Reason.TIMEOUT, "timed out skipping the keys of deleted objects")));
    }
    List<byte[]> all = found.page().keys();
    boolean hasMore = found.page().hasMore();
    return flatMap(all, this::ifCurrent)
        .thenCompose(
            live ->
                live.isEmpty() && hasMore
                    ? next.apply(all.get(all.size() - 1))
                        .thenCompose(page -> keys(page, max, next, deadline))
                    : completedFuture(
                        new KeysResult.Keys(
                            new KeyPage(
                                live.subList(0, Math.min(max, live.size())),
                                hasMore || live.size() > max))));
  }

  private CompletionStage<List<byte[]>> ifCurrent(byte[] key) {
    return log()
        .current(bucket(), key)
        .thenApply(
            current ->
                current.stream()
                    .filter(it -> !it.version().isDeleteMarker())
                    .map(any -> key)
                    .toList());
  }

  /** Keeps the versions that were live at the end of a scan, whatever has replaced them since. */
  CompletionStage<ScanResult> entries(Scan scan, ScanResult raw) {
    if (scan.end().isPresent()
        && scan.leasedAtNanos().isEmpty()
        && !options.allowsPartial()
        && bucket().policy().marksBucket()) {
      return completedFuture(new ScanResult.ScanFailed(FIXED_END));
    }
    if (!(raw instanceof ScanResult.Page page)
        || isPlain(page.entries().stream().map(ScanResult.Entry::value).toList())) {
      return completedFuture(raw);
    }
    ScanCursor end =
        CursorGenerations.toPositions(page.more().orElse(scan))
            .end()
            .orElseGet(() -> CursorGenerations.toPositions(page.later()).from());
    Map<ByteBuffer, List<ScanResult.Entry>> byKey =
        page.entries().stream()
            .filter(entry -> kindOf(entry.value()).hasContent())
            .collect(Collectors.groupingBy(entry -> ByteBuffer.wrap(entry.key())));
    return flatMap(byKey.values(), ofKey -> liveAt(end, ofKey))
        .thenApply(
            live ->
                live.stream()
                    .sorted(Comparator.comparing(ScanResult.Entry::next))
                    .map(it -> new ScanResult.Entry(it.key(), present(it.value()), it.next()))
                    .toList())
        .<ScanResult>thenApply(entries -> new ScanResult.Page(entries, page.later(), page.more()))
        .exceptionally(thrown -> new ScanResult.ScanFailed(failureOf(thrown)));
  }

  private CompletionStage<List<ScanResult.Entry>> liveAt(
      ScanCursor end, List<ScanResult.Entry> ofKey) {
    if (ofKey.stream().noneMatch(entry -> mayBeHidden(entry.value()))) {
      return completedFuture(ofKey);
    }
    ScanResult.Entry first = ofKey.get(0);
    return log()
        .newest(domain, first.key())
        .thenCompose(
            newest ->
                newest.map(Value::entry).equals(Optional.of(first.value().entry()))
                    ? completedFuture(ofKey)
                    : log()
                        .historyBefore(domain, first.key(), end)
                        .thenApply(
                            history ->
                                ofKey.stream()
                                    .filter(entry -> isShown(entry.value(), history))
                                    .toList()));
  }

  private <A, B> CompletionStage<List<B>> flatMap(
      Collection<A> items, Function<A, CompletionStage<List<B>>> read) {
    return Source.from(items)
        .mapAsync(PARALLELISM, read::apply)
        .mapConcat(some -> some)
        .runWith(Sink.seq(), client.system);
  }

  private static CompletionStage<ValuesResult<Value>> orFailed(
      CompletionStage<ValuesResult<Value>> read) {
    return read.exceptionally(thrown -> new ValuesResult.Failed<>(failureOf(thrown)));
  }

  private static Failure failureOf(Throwable thrown) {
    return thrown.getCause() instanceof ObjectException refused
        ? new Failure(Failure.Reason.INVALID, refused.getMessage())
        : ReadException.failureOf(thrown);
  }
}
