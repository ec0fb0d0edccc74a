package dev.ringo.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ringo.client.Domain;
import dev.ringo.client.Failure;
import dev.ringo.client.KeyOrFolder;
import dev.ringo.client.ReadException;
import dev.ringo.client.RingoClient;
import dev.ringo.client.internal.ObjectLog;
import dev.ringo.client.internal.StoredObject;
import dev.ringo.objects.Bucket;
import dev.ringo.objects.ObjectHistory;
import dev.ringo.objects.ObjectVersion;
import dev.ringo.objects.VersionSeek;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Lists a bucket: takes keys and folders from the key index, and reads each key's state. A folder
 * is read only up to its first live key.
 *
 * @param hasAllVersions whether noncurrent versions and delete markers count
 */
record ObjectListing(ActorSystem<?> system, ObjectLog log, Bucket bucket, boolean hasAllVersions) {

  /** Number of keys or folders that are read at once. Reads in flight share their messages. */
  private static final int PARALLELISM = 32;

  /** No UTF-8 text begins with this byte or a higher one. */
  private static final int AFTER_UTF_8 = 0xf5;

  /** A version, a common prefix, or else only the position at which time ran out. */
  private record Row(ListQuery.Marker position, Optional<ObjectPage.Item> item, boolean isFolder) {

    static Row of(String name, boolean isFolder) {
      return new Row(ListQuery.Marker.after(name), Optional.empty(), isFolder);
    }

    boolean isListed() {
      return isFolder || item.isPresent();
    }
  }

  CompletionStage<ObjectPage> page(ListQuery query) {
    if (query.max() == 0) {
      return completedFuture(pageOf(List.of(), 0));
    }
    long cutoff = System.nanoTime() + log.options().timeout().toNanos() / 2;
    Source<List<Row>, NotUsed> laterKeys =
        domain()
            .list(
                query.prefix().getBytes(UTF_8),
                query.delimiter().getBytes(UTF_8),
                Optional.of(query.after().key().getBytes(UTF_8)),
                Long.MAX_VALUE)
            .takeWhile(name -> Byte.toUnsignedInt(name.name()[0]) < AFTER_UTF_8)
            .filter(
                name -> Arrays.equals(name.name(), new String(name.name(), UTF_8).getBytes(UTF_8)))
            .mapAsync(
                Math.min(PARALLELISM - 1, query.max()) + 1,
                name -> rowsOf(name, query.max()).thenApply(rows -> endIfLate(rows, name, cutoff)));
    Source<Row, NotUsed> rows =
        Source.completionStage(restOfKey(query))
            .concat(laterKeys)
            .mapConcat(some -> some)
            .takeWhile(Row::isListed, true)
            .take(query.max() + 1L);
    return run(rows).thenApply(all -> pageOf(all, query.max()));
  }

  private static List<Row> endIfLate(List<Row> rows, KeyOrFolder<byte[]> name, long cutoffNanos) {
    return System.nanoTime() - cutoffNanos < 0
        ? rows
        : Stream.concat(rows.stream(), Stream.of(Row.of(new String(name.name(), UTF_8), false)))
            .toList();
  }

  private static ObjectPage pageOf(List<Row> found, int max) {
    List<Row> rows = found.subList(0, Math.min(max, found.size()));
    boolean isTruncated = found.size() > max || !rows.stream().allMatch(Row::isListed);
    return new ObjectPage(
        rows.stream().flatMap(row -> row.item().stream()).toList(),
        rows.stream().filter(Row::isFolder).map(row -> row.position().key()).toList(),
        isTruncated ? Optional.of(rows.get(rows.size() - 1).position()) : Optional.empty());
  }

  private CompletionStage<List<Row>> rowsOf(KeyOrFolder<byte[]> item, int max) {
    String name = new String(item.name(), UTF_8);
    if (item.isFolder()) {
      return hasAny(item.name())
          .thenApply(exists -> exists ? List.of(Row.of(name, true)) : List.of());
    }
    CompletionStage<List<ObjectVersion>> versions =
        hasAllVersions
            ? log.history(bucket.name(), item.name()).thenApply(ObjectHistory::versions)
            : current(item.name()).thenApply(current -> current.stream().toList());
    return versions.thenApply(all -> rowsOf(name, all, 0, max));
  }

  private List<Row> rowsOf(String key, List<ObjectVersion> versions, int from, int max) {
    List<Row> rows = new ArrayList<>();
    for (int i = from; i < versions.size() && rows.size() <= max; i++) {
      ObjectVersion version = versions.get(i);
      ListQuery.Marker position =
          new ListQuery.Marker(key, Optional.of(version.id()).filter(id -> hasAllVersions));
      rows.add(new Row(position, Optional.of(new ObjectPage.Item(key, version, i == 0)), false));
    }
    return rows;
  }

  /** Returns the versions that follow the marker in its own key. */
  private CompletionStage<List<Row>> restOfKey(ListQuery query) {
    String key = query.after().key();
    boolean isGrouped =
        !query.delimiter().isEmpty()
            && key.indexOf(query.delimiter(), query.prefix().length()) >= 0;
    if (query.after().version().isEmpty() || !key.startsWith(query.prefix()) || isGrouped) {
      return completedFuture(List.of());
    }
    VersionSeek seek = new VersionSeek(query.after().version().get());
    return log.forEach(
            bucket.name(), key.getBytes(UTF_8), value -> seek.add(ObjectLog.entryOf(value)))
        .thenApply(done -> rowsOf(key, seek.versions(), seek.firstOlder(), query.max()));
  }

  /** Whether a key with a prefix counts. The first one usually does, so it is fetched alone. */
  CompletionStage<Boolean> hasAny(byte[] prefix) {
    return hasAny(prefix, 1)
        .thenCompose(exists -> exists ? completedFuture(true) : hasAny(prefix, Long.MAX_VALUE));
  }

  private CompletionStage<Boolean> hasAny(byte[] prefix, long maxKeys) {
    return run(domain()
            .keys(prefix, Optional.empty(), maxKeys)
            .mapAsync(PARALLELISM, this::current)
            .filter(Optional::isPresent)
            .take(1))
        .thenApply(found -> !found.isEmpty());
  }

  private CompletionStage<Optional<ObjectVersion>> current(byte[] key) {
    return log.current(bucket, key)
        .thenApply(
            found ->
                found
                    .map(StoredObject::version)
                    .filter(version -> hasAllVersions || !version.isDeleteMarker()));
  }

  private Domain<byte[], byte[]> domain() {
    return RingoClient.get(system).domain(bucket.name()).withGets(log.options());
  }

  private <T> CompletionStage<List<T>> run(Source<T, NotUsed> source) {
    return source
        .completionTimeout(log.options().timeout())
        .mapError(
            TimeoutException.class,
            late ->
                new ReadException(
                    new Failure(Failure.Reason.TIMEOUT, "timed out listing the bucket")))
        .runWith(Sink.seq(), system);
  }
}
