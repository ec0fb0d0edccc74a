package dev.ringo.table;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.FlowWithContext;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import dev.ringo.codec.Codec;
import dev.ringo.codec.CodecException;
import dev.ringo.entry.Frame;
import dev.ringo.log.Selection;
import dev.ringo.log.TableKey;
import dev.ringo.log.TablePlace;
import dev.ringo.owner.TableWrite;
import dev.ringo.request.Failure;
import dev.ringo.request.Failure.Reason;
import dev.ringo.request.GetOptions;
import dev.ringo.request.PageAndRest;
import dev.ringo.request.ReadException;
import dev.ringo.request.RequestFlow;
import dev.ringo.request.RequestSender;
import dev.ringo.request.ValueResult;
import dev.ringo.ring.DomainName;
import dev.ringo.table.FetchResult.NotFetched;
import dev.ringo.table.FetchResult.Present;
import dev.ringo.table.UpdateResult.NotUpdated;
import dev.ringo.table.WriteResult.NotWritten;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A replicated map whose keys and values have an application's own types. Cheap to create, and
 * thread-safe. An encoded key has 1 to 4,096 bytes, and an encoded value at most {@code
 * ringo.value.inline-max}, or {@code ringo.value.max} in a cluster without disks.
 *
 * <p>All operations on a key are linearizable: each takes effect at one moment between its call and
 * its answer, for all clients, also while nodes fail or the network is cut. Only a read with {@link
 * GetOptions.Read#ANY} may return an older value. Every change gives a key a higher version.
 *
 * <p>By default, a write may take 10 s and a read 30 s (in a stream: each page), retries included;
 * {@link #withWriteTimeout} and {@link #withGets} change that. Stages complete with a result, also
 * after failures that a caller can meet, and on the system's default dispatcher, so blocking work
 * belongs on another one. Arrays that are passed in must not change before the stage completes.
 */
public final class Table<K, V> {

  public static final int PUTS_UNDER_WAY = RequestFlow.PUTS;
  public static final int GETS_UNDER_WAY = RequestFlow.GETS;
  private static final int PUT_AT_ONCE = 1000;
  private static final int KEYS_OF_A_PAGE = 10_000;

  private final DomainName name;
  private final TableClient client;
  private final Codec<K> keys;
  private final Codec<V> values;
  private final Duration writeTimeout;
  private final GetOptions gets;

  Table(
      DomainName name,
      TableClient client,
      Codec<K> keys,
      Codec<V> values,
      Duration writeTimeout,
      GetOptions gets) {
    this.name = name;
    this.client = client;
    this.keys = keys;
    this.values = values;
    this.writeTimeout = writeTimeout;
    this.gets = gets;
  }

  public DomainName name() {
    return name;
  }

  /** Returns the table with another time limit for writes and for its creation. */
  public Table<K, V> withWriteTimeout(Duration timeout) {
    return new Table<>(name, client, keys, values, timeout, gets);
  }

  /** Returns the table with other options for reads. */
  public Table<K, V> withGets(GetOptions options) {
    return new Table<>(name, client, keys, values, writeTimeout, options);
  }

  /**
   * Creates the table with {@code ringo.domain.replicas} and a partition for each node with copies,
   * at least {@code ringo.table.partitions}.
   */
  public CompletionStage<CreateTableResult> create() {
    return create(TableOptions.within(writeTimeout));
  }

  public CompletionStage<CreateTableResult> create(TableOptions options) {
    return client.create(name, options);
  }

  public CompletionStage<ValueResult<V>> get(K key) {
    return fetch(key).thenApply(found -> valueOf(found, new ValueResult.Missing<>()));
  }

  /** Returns the value of a key, or {@code other} if it has none. */
  public CompletionStage<ValueResult<V>> getOrDefault(K key, V other) {
    return fetch(key).thenApply(found -> valueOf(found, new ValueResult.Found<>(other)));
  }

  private static <V> ValueResult<V> valueOf(FetchResult<V> fetched, ValueResult<V> ifAbsent) {
    if (fetched instanceof NotFetched<V> failed) {
      return new ValueResult.Failed<>(failed.failure());
    }
    return fetched instanceof Present<V> present
        ? new ValueResult.Found<>(present.value())
        : ifAbsent;
  }

  /** Returns the value and version of a key. */
  public CompletionStage<FetchResult<V>> fetch(K key) {
    return fetch(key, gets);
  }

  private CompletionStage<FetchResult<V>> fetch(K key, GetOptions options) {
    return RequestSender.ask(
        () -> keys.encode(key),
        NotFetched<V>::new,
        bytes -> client.fetch(name, bytes, options).thenApply(this::decode));
  }

  private FetchResult<V> decode(FetchResult<byte[]> fetched) {
    if (fetched instanceof Present<byte[]> present) {
      try {
        return new Present<>(present.version(), values.decode(present.value()));
      } catch (CodecException e) {
        return new NotFetched<>(new Failure(Reason.UNDECODABLE, e.getMessage()));
      }
    }
    return fetched instanceof NotFetched<byte[]> failed
        ? new NotFetched<>(failed.failure())
        : new FetchResult.Absent<>();
  }

  public CompletionStage<WriteResult> put(K key, V value) {
    return write(key, Optional.of(value), TableWrite.ALWAYS);
  }

  public CompletionStage<WriteResult> delete(K key) {
    return write(key, Optional.empty(), TableWrite.ALWAYS);
  }

  /** Sets a key if it has no value. */
  public CompletionStage<WriteResult> putIfAbsent(K key, V value) {
    return write(key, Optional.of(value), TableWrite.ABSENT);
  }

  /** Sets a key if it has this version; 0 means that it has no value. */
  public CompletionStage<WriteResult> compareAndSet(K key, long version, V value) {
    return write(key, Optional.of(value), checked(version));
  }

  /** Deletes a key if it has this version. */
  public CompletionStage<WriteResult> compareAndDelete(K key, long version) {
    return write(key, Optional.empty(), checked(version));
  }

  private static long checked(long version) {
    if (version < 0) {
      throw new IllegalArgumentException("a version must not be negative: " + version);
    }
    return version;
  }

  private CompletionStage<WriteResult> write(K key, Optional<V> value, long condition) {
    return RequestSender.ask(
        () -> Map.entry(keys.encode(key), value.map(values::encode)),
        NotWritten::new,
        bytes -> client.write(name, bytes.getKey(), bytes.getValue(), condition, writeTimeout));
  }

  /**
   * Sets a key to the result of a function, atomically. The function runs on another thread, again
   * after each conflict, and must have no side effects. Updates of one key through one client run
   * in the order of the calls.
   *
   * @param initial argument of the function if the key has no value
   * @return fails if the function throws or returns null
   */
  public CompletionStage<UpdateResult<V>> update(K key, V initial, UnaryOperator<V> function) {
    return RequestSender.ask(
        () -> keys.encode(key),
        NotUpdated<V>::new,
        bytes -> client.updates().add(name, bytes, values, initial, function, writeTimeout));
  }

  /** Sets many keys, each independently, within the time limit of one write. */
  public CompletionStage<List<WriteResult>> putAll(List<Map.Entry<K, V>> entries) {
    long deadline = System.nanoTime() + writeTimeout.toNanos();
    return Source.from(List.copyOf(entries))
        .map(entry -> Pair.create(entry.getKey(), entry.getValue()))
        .via(puts(PUT_AT_ONCE, () -> Duration.ofNanos(deadline - System.nanoTime())))
        .runWith(Sink.seq(), client.system())
        .thenApplyAsync(List::copyOf, client.executor());
  }

  public Flow<Pair<K, V>, WriteResult, NotUsed> puts() {
    return puts(PUTS_UNDER_WAY);
  }

  /**
   * Sets keys to values, and returns the results in order. Puts of one key run one after the other,
   * so the last one stays, unless one before it is an {@link WriteResult.UnknownWrite}. Repeats
   * puts for which the cluster or this client is too busy.
   *
   * @param parallelism most puts under way; fewer if their keys and values exceed 2 MiB
   */
  public Flow<Pair<K, V>, WriteResult, NotUsed> puts(int parallelism) {
    return puts(parallelism, () -> writeTimeout);
  }

  /** Gives each put a time limit that starts when the stream takes its pair. */
  private Flow<Pair<K, V>, WriteResult, NotUsed> puts(int parallelism, Supplier<Duration> timeout) {
    return Flow.<Pair<K, V>>create()
        .map(pair -> request(pair, timeout.get(), NotUsed.getInstance()))
        .via(RequestFlow.puts(parallelism))
        .map(Pair::first);
  }

  /** Sets keys as {@link #puts(int)} does, each with a context such as a place in a queue. */
  public <C> FlowWithContext<Pair<K, V>, C, WriteResult, C, NotUsed> putsWithContext(
      int parallelism) {
    return FlowWithContext.fromPairs(
        Flow.<Pair<Pair<K, V>, C>>create()
            .map(element -> request(element.first(), writeTimeout, element.second()))
            .via(RequestFlow.puts(parallelism)));
  }

  private <C> RequestFlow.Request<WriteResult, C> request(
      Pair<K, V> pair, Duration timeout, C context) {
    return RequestSender.encode(
        () -> Pair.create(new TableKey(keys.encode(pair.first())), values.encode(pair.second())),
        failure -> RequestFlow.Request.done(new NotWritten(failure), context),
        bytes ->
            new RequestFlow.Request<>(
                (long) bytes.first().bytes().length + bytes.second().length,
                timeout,
                Optional.of(bytes.first()),
                left -> put(bytes.first().bytes(), bytes.second(), left),
                context));
  }

  private CompletionStage<WriteResult> put(byte[] key, byte[] value, Duration timeout) {
    return timeout.isNegative()
        ? CompletableFuture.completedFuture(
            new NotWritten(new Failure(Reason.TIMEOUT, "timed out before it was sent")))
        : client.write(name, key, Optional.of(value), TableWrite.ALWAYS, timeout);
  }

  public Flow<K, ValueResult<V>, NotUsed> gets() {
    return gets(GETS_UNDER_WAY);
  }

  /**
   * Returns the values of keys in order. Repeats gets for which the cluster or this client is too
   * busy.
   *
   * @param parallelism most gets under way and results not yet taken downstream
   */
  public Flow<K, ValueResult<V>, NotUsed> gets(int parallelism) {
    return fetches(parallelism).map(found -> valueOf(found, new ValueResult.Missing<>()));
  }

  /** Returns the values and versions of keys; see {@link #gets(int)}. */
  public Flow<K, FetchResult<V>, NotUsed> fetches(int parallelism) {
    return RequestFlow.gets(
        parallelism, gets.timeout(), (key, left) -> fetch(key, gets.withTimeout(left)));
  }

  /**
   * Returns all keys with a value, unordered, each partition as of one moment. The stream fails
   * with a {@link ReadException} if a partition cannot be read, if the copy that is read goes away,
   * or if the reader pauses for more than 30 s.
   */
  public Source<TableItem<K, V>, NotUsed> entries() {
    return new TableScanStream(name, client, false, gets.timeout())
        .items()
        .map(
            item ->
                new TableItem<>(
                    TableScanStream.decode(keys, item.key(), "key", item.version()),
                    item.version(),
                    TableScanStream.decode(values, item.value(), "value", item.version())));
  }

  /** Returns the keys of {@link #entries}, and fails in the same cases. */
  public Source<K, NotUsed> keys() {
    return new TableScanStream(name, client, true, gets.timeout())
        .items()
        .map(item -> TableScanStream.decode(keys, item.key(), "key", item.version()));
  }

  /**
   * Returns all changes from now on; see {@link #watch(TableCursor)}. May omit changes that were
   * acknowledged before {@link TableChange.CaughtUp}.
   */
  public Source<TableChange<K, V>, NotUsed> watch() {
    return watching(TableWatchStream::fromNow)
        .map(change -> TableWatchStream.decode(change, keys, values));
  }

  /**
   * Streams all changes after a place, and never ends. The changes of a key come in order, none
   * twice. Begins with all entries at {@link TableCursor#START}. Omits changes that were compacted
   * away, but never the newest one of a key. Fails with a {@link ReadException} if a partition does
   * not answer in the time for reads. Another stream can resume at the last {@link
   * TableChange#next}.
   */
  public Source<TableChange<K, V>, NotUsed> watch(TableCursor from) {
    return watching(watch -> watch.from(from))
        .map(change -> TableWatchStream.decode(change, keys, values));
  }

  /**
   * Returns the changes of one key after a version, without an end; no value stands for a deletion.
   * Begins with the present value after version 0. Fails like {@link #watch(TableCursor)}.
   */
  public Source<TableItem<K, Optional<V>>, NotUsed> watch(K key, long version) {
    checked(version);
    return watch(key, watch -> watch.behind(version));
  }

  /** Returns the changes of one key from now on. */
  public Source<TableItem<K, Optional<V>>, NotUsed> watch(K key) {
    return watch(key, watch -> TablePlace.NOW);
  }

  private Source<TableItem<K, Optional<V>>, NotUsed> watch(
      K key, Function<TableWatchStream, TablePlace> from) {
    return watching(watch -> watch.ofKey(keys.encode(key), from.apply(watch)))
        .map(
            change ->
                new TableItem<>(
                    key,
                    change.version(),
                    change.frame().has(Frame.TOMBSTONE)
                        ? Optional.empty()
                        : Optional.of(
                            TableScanStream.decode(
                                values, change.frame().value(), "value", change.version()))));
  }

  /**
   * Returns the keys with a value that begin with the bytes of {@code prefix} and come after {@code
   * after}, in the order of the unsigned bytes. A key that is set meanwhile may be missing. Fails
   * with a {@link ReadException} if a partition does not answer in the time for reads.
   *
   * @param most number of keys after which the stream ends
   */
  public Source<K, NotUsed> keys(K prefix, Optional<K> after, long most) {
    byte[] begin = keys.encode(prefix);
    return PageAndRest.keys(
            after.map(keys::encode).orElse(new byte[0]),
            (int) Math.min(KEYS_OF_A_PAGE, most),
            (last, some) -> client.keys(name, Selection.keys(begin, last), some, gets.timeout()))
        .take(most)
        .map(key -> TableScanStream.decode(keys, key, "key", 0));
  }

  private <T> Source<T, NotUsed> watching(Function<TableWatchStream, Source<T, NotUsed>> watch) {
    return TableWatchStream.of(name, client, gets.timeout(), watch);
  }

  public CompletionStage<SizeResult> size() {
    return new TableScanStream(name, client, true, gets.timeout()).size();
  }
}
