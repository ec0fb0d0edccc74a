package dev.ringo.client.internal;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import dev.ringo.client.Codec;
import dev.ringo.client.Failure.Reason;
import dev.ringo.client.Failure;
import dev.ringo.client.ReadException;
import dev.ringo.client.TableChange.CaughtUp;
import dev.ringo.client.TableChange.Deleted;
import dev.ringo.client.TableChange.Put;
import dev.ringo.client.TableChange.Reset;
import dev.ringo.client.TableChange;
import dev.ringo.client.TableCursor;
import dev.ringo.format.Frame;
import dev.ringo.replica.CopyReader.ReadStatus;
import dev.ringo.replica.TableValue;
import dev.ringo.replica.TableWatchReply;
import dev.ringo.ring.DomainName;
import dev.ringo.storage.log.TablePlace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A watch of a table. One request is under way to each partition; the next one follows when its
 * answer was taken downstream.
 *
 * <pre>
 *   ask for changes ──no more──> wait for new ones ──none for a while──> ask for changes
 * </pre>
 *
 * @param timeout within which a partition must answer a request that does not wait
 */
record TableWatchStream(Partitions partitions, TableClient client, Duration timeout) {

  /** Time for which a request may wait for changes. */
  private static final Duration WAIT = Duration.ofSeconds(10);

  /** Pause of an up-to-date watch, so that a busy partition answers with many changes at once. */
  private static final Duration PAUSE = Duration.ofMillis(20);

  private record Step(TablePlace from, boolean waits) {}

  /** The answer of a partition for a place; without news if nothing changed for a while. */
  private record Answer(int partition, TablePlace from, Optional<TableWatchReply> news) {

    TablePlace place() {
      return news.map(TableWatchReply::place).orElse(from);
    }
  }

  /** The conversion of the partitions' answers to changes. */
  private static final class Changes {
    private final Partitions partitions;

    /** The partitions that have not reported all earlier changes yet. */
    private final BitSet behind = new BitSet();

    /** The partitions whose reset waits for their first entries, so that a cache has no gap. */
    private final BitSet resetting = new BitSet();

    private TableCursor cursor;

    private Changes(Partitions partitions, List<TablePlace> start) {
      this.partitions = partitions;
      behind.set(0, start.size());
      cursor = new TableCursor(start, partitions.table().deletions());
    }

    private List<TableChange<byte[], byte[]>> of(Answer answer) {
      if (answer.news().isEmpty()) {
        return List.of();
      }
      List<TableChange<byte[], byte[]>> changes = new ArrayList<>();
      TableWatchReply news = answer.news().get();
      int partition = answer.partition();
      // At the start of a watch, its reader has no keys to drop.
      if (news.isReset() && !answer.from().equals(TablePlace.START)) {
        resetting.set(partition);
      }
      if (news.isReset() && news.place().next() == TablePlace.START.next()) {
        return List.of();
      }
      if (resetting.get(partition)) {
        resetting.clear(partition);
        changes.add(
            new Reset<>(
                partition,
                key -> partitions.numberOf(key) == partition,
                cursor.with(partition, TablePlace.START)));
      }
      for (TableValue change : news.changes()) {
        Frame frame = change.frame();
        TableCursor next = cursor.with(partition, news.placeAfter(answer.from(), change));
        long version = partitions.versions().of(change.version());
        changes.add(
            frame.has(Frame.TOMBSTONE)
                ? new Deleted<>(frame.key(), version, next)
                : new Put<>(frame.key(), version, frame.value(), next));
      }
      cursor = cursor.with(partition, news.place());
      if (news.isWhole() && behind.get(partition)) {
        behind.clear(partition);
        if (behind.isEmpty()) {
          changes.add(new CaughtUp<>(cursor));
        }
      }
      return changes;
    }
  }

  static <T> Source<T, NotUsed> of(
      DomainName table,
      TableClient client,
      Duration timeout,
      Function<TableWatchStream, Source<T, NotUsed>> watch) {
    return Source.lazyCompletionStage(() -> client.tables().newest(table, timeout))
        .flatMapConcat(known -> watch.apply(new TableWatchStream(known, client, timeout)))
        .mapError(CompletionException.class, wrapped -> wrapped.getCause());
  }

  Source<TableChange<byte[], byte[]>, NotUsed> from(TableCursor from) {
    int number = partitions.chunks().size();
    List<TablePlace> places = from.places();
    if (!places.isEmpty() && places.size() != number) {
      throw new ReadException(
          new Failure(
              Reason.INVALID,
              "the table has " + number + " partitions, and the cursor " + places.size()));
    }
    if (!places.isEmpty() && from.deletions() != partitions.table().deletions()) {
      throw new ReadException(
          new Failure(
              Reason.INVALID,
              "the cursor belongs to an earlier table of this name, which was deleted: watch"
            + " from the start"));
    }
    return changes(places.isEmpty() ? Collections.nCopies(number, TablePlace.START) : places);
  }

  Source<TableChange<byte[], byte[]>, NotUsed> fromNow() {
    Step now = new Step(TablePlace.NOW, false);
    return Source.completionStage(
            RequestSender.all(
                IntStream.range(0, partitions.chunks().size())
                    .mapToObj(partition -> ask(partition, now, Optional.empty()))
                    .toList()))
        .flatMapConcat(ends -> changes(ends.stream().map(end -> end.second().place()).toList()));
  }

  private Source<TableChange<byte[], byte[]>, NotUsed> changes(List<TablePlace> places) {
    return Source.range(0, places.size() - 1)
        .flatMapMerge(
            places.size(), partition -> answers(partition, places.get(partition), Optional.empty()))
        .statefulMapConcat(() -> new Changes(partitions, places)::of);
  }

  /** Returns the place of a watcher that has the change of a key with this version. */
  TablePlace behind(long version) {
    long index = partitions.versions().indexOf(version);
    if (index == Long.MAX_VALUE) {
      throw new ReadException(
          new Failure(
              Reason.INVALID,
              "the version belongs to an earlier table of this name, which was deleted: watch"
            + " from version 0"));
    }
    return index == 0 ? TablePlace.START : TablePlace.behind(index);
  }

  Source<TableValue, NotUsed> ofKey(byte[] key, TablePlace from) {
    RequestSender.get(client.system())
        .check(key)
        .ifPresent(
            wrong -> {
              throw new ReadException(wrong);
            });
    return answers(partitions.numberOf(key), from, Optional.of(key))
        .mapConcat(answer -> answer.news().map(TableWatchReply::changes).orElse(List.of()))
        .map(partitions.versions()::of);
  }

  private Source<Answer, NotUsed> answers(int partition, TablePlace from, Optional<byte[]> key) {
    return Source.unfoldAsync(
        new Step(from, false), step -> ask(partition, step, key).thenApply(Optional::of));
  }

  private CompletionStage<Pair<Step, Answer>> ask(int partition, Step step, Optional<byte[]> key) {
    Duration replyTimeout = step.waits() ? WAIT : timeout;
    long pause = step.waits() ? PAUSE.toMillis() : 0;
    return CompletableFuture.supplyAsync(
            () -> client.watch(partitions, partition, step.from(), key, step.waits(), replyTimeout),
            CompletableFuture.delayedExecutor(pause, TimeUnit.MILLISECONDS, client.executor()))
        .thenCompose(asked -> asked)
        .thenApply(
            news ->
                Pair.create(
                    after(partition, step, news), new Answer(partition, step.from(), news)));
  }

  private Step after(int partition, Step step, Optional<TableWatchReply> answer) {
    if (answer.isEmpty() && !step.waits()) {
      throw client
          .tables()
          .failed(Reason.TIMEOUT, "no reply from partition " + partition + " in time");
    }
    if (answer.isEmpty()) {
      return new Step(step.from(), false);
    }
    TableWatchReply news = answer.get();
    if (news.status() != ReadStatus.OK) {
      throw client.tables().failed(Reason.NO_SUCH_DOMAIN, "the table was deleted");
    }
    if (!news.isReset() && news.place().known() < step.from().known()) {
      throw new ReadException(
          new Failure(
              Reason.INVALID,
              "partition "
                  + partition
                  + " ends before the watch position: does the cursor belong to another table?"));
    }
    return new Step(news.place(), news.isWhole());
  }

  static <K, V> TableChange<K, V> decode(
      TableChange<byte[], byte[]> change, Codec<K> keys, Codec<V> values) {
    if (change instanceof Put<byte[], byte[]> put) {
      return new Put<>(
          TableScanStream.decode(keys, put.key(), "key", put.version()),
          put.version(),
          TableScanStream.decode(values, put.value(), "value", put.version()),
          put.next());
    } else if (change instanceof Deleted<byte[], byte[]> deleted) {
      return new Deleted<>(
          TableScanStream.decode(keys, deleted.key(), "key", deleted.version()),
          deleted.version(),
          deleted.next());
    } else if (change instanceof Reset<byte[], byte[]> reset) {
      return new Reset<>(
          reset.partition(), key -> reset.covers().test(keys.encode(key)), reset.next());
    }
    return new CaughtUp<>(change.next());
  }
}
