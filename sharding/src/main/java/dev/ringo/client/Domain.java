package dev.ringo.client;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.FlowWithContext;
import akka.stream.javadsl.Source;
import dev.ringo.request.GetOptions;
import dev.ringo.request.ReadException;
import dev.ringo.request.RequestFlow;
import dev.ringo.request.RequestSender;
import dev.ringo.request.ValueResult;
import dev.ringo.ring.DomainName;
import dev.ringo.table.Table;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A domain whose keys and values have an application's own types. Cheap to create, and thread-safe.
 * By default, a put may take 10 s and a read 30 s (in a stream: each page), retries included;
 * {@link #withPuts} and {@link #withGets} change that. A put is stored once. Stages complete with a
 * result, as those of {@link RingoClient} do.
 *
 * <p>A value of more than {@code ringo.client.max-reply-bytes} (16 MiB) can be put, but only {@link
 * RingoClient#stream} reads it.
 */
public final class Domain<K, V> {

  /** Default number of puts that a stream has under way. */
  public static final int PUTS_UNDER_WAY = RequestFlow.PUTS;

  /** Default number of gets that a stream has under way. */
  public static final int GETS_UNDER_WAY = RequestFlow.GETS;

  private final DomainReader<K, V> reader;
  private final PutOptions puts;

  Domain(DomainReader<K, V> reader, PutOptions puts) {
    this.reader = reader;
    this.puts = puts;
  }

  public DomainName name() {
    return reader.name();
  }

  /** Returns the domain with other options for puts. */
  public Domain<K, V> withPuts(PutOptions options) {
    return new Domain<>(reader, options);
  }

  /** Returns the domain with other options for reads. */
  public Domain<K, V> withGets(GetOptions options) {
    return new Domain<>(reader.with(options), puts);
  }

  /**
   * Returns the domain with streams of entries, and subscriptions, that skip entries which no retry
   * can read: those that are damaged in all copies while no node is missing, values that are too
   * long, and keys and values that the codecs cannot decode. Without this, a stream fails at each
   * of them. It still fails at a lost value that has a file of its own.
   *
   * @param report receives the failure of each skipped entry, of some more than once
   */
  public Domain<K, V> skipping(Consumer<ReadException> report) {
    return new Domain<>(reader.skipping(report), puts);
  }

  /** Creates the domain, with {@code ringo.domain.replicas} replicas. */
  public CompletionStage<CreateResult> create() {
    return create(CreateOptions.within(puts.timeout()));
  }

  public CompletionStage<CreateResult> create(CreateOptions options) {
    return reader.client().create(name(), options);
  }

  /** Deletes the domain with all of its values, for good. */
  public CompletionStage<DeleteResult> delete() {
    return reader.client().delete(name(), puts.timeout());
  }

  /** Adds a value under a key. */
  public CompletionStage<PutResult> put(K key, V value) {
    return put(key, value, puts);
  }

  public CompletionStage<PutResult> put(K key, V value, PutOptions options) {
    return request(Pair.create(key, value), options, NotUsed.getInstance())
        .send()
        .apply(options.timeout());
  }

  /** Returns all values of a key. */
  public CompletionStage<ValuesResult<V>> get(K key) {
    return reader.get(key, reader.options().timeout());
  }

  /** Continues a get whose answer had more values. */
  public CompletionStage<ValuesResult<V>> next(ValuesResult.Cursor cursor) {
    return reader.next(cursor);
  }

  /** Returns the first value of a key. */
  public CompletionStage<ValueResult<V>> getOne(K key) {
    return reader.getOne(key, reader.options().timeout());
  }

  /**
   * Streams all values of a key, however many, at the pace of the consumer. Fails with a {@link
   * ReadException} if they cannot be read.
   */
  public Source<V, NotUsed> values(K key) {
    return reader.allValues(key);
  }

  /** Streams the entries from the start; see {@link #entries(ScanCursor)}. */
  public Source<DomainEntry<K, V>, NotUsed> entries() {
    return entries(ScanCursor.START);
  }

  /**
   * Streams the entries from a place on, in the order of their acknowledgement, up to the last one
   * that was acknowledged when the stream started. Reads one page ahead of the consumer. Fails with
   * a {@link ReadException} if an entry cannot be read; {@link DomainEntry#next} of the last entry
   * is the place from which another stream can continue.
   */
  public Source<DomainEntry<K, V>, NotUsed> entries(ScanCursor from) {
    return reader.entries(Scan.of(from), false);
  }

  /** Streams entries as {@link #entries(ScanCursor)} does, and continues with new ones for ever. */
  public Source<DomainEntry<K, V>, NotUsed> follow(ScanCursor from) {
    return reader.entries(Scan.of(from), true);
  }

  /**
   * Returns a reader of all entries that continues at its last place after a restart.
   *
   * @param name of the subscription, and its key in the table
   * @param places table that stores the subscription's place
   */
  public Subscription<K, V> subscription(String name, Table<String, byte[]> places) {
    return new Subscription<>(reader, name, places);
  }

  /** Streams all keys; see {@link #keys(Object, Optional, long)}. */
  public Source<K, NotUsed> keys() {
    return reader.allKeys(Optional.empty(), Optional.empty(), Long.MAX_VALUE);
  }

  /** Streams the keys that begin with the bytes of {@code prefix}. */
  public Source<K, NotUsed> keys(K prefix) {
    return keys(prefix, Optional.empty(), Long.MAX_VALUE);
  }

  /**
   * Streams the keys that begin with the bytes of {@code prefix} and come after {@code after}: each
   * once, in the order of the unsigned bytes. A key that is put meanwhile may be missing. Fails as
   * {@link #entries(ScanCursor)} does; another stream can continue after the last key.
   *
   * @param most number of keys after which the stream ends
   */
  public Source<K, NotUsed> keys(K prefix, Optional<K> after, long most) {
    return reader.allKeys(Optional.of(prefix), after, most);
  }

  /** Puts pairs of a key and a value; see {@link #puts(int)}. */
  public Flow<Pair<K, V>, PutResult, NotUsed> puts() {
    return puts(PUTS_UNDER_WAY);
  }

  /**
   * Puts pairs of a key and a value, and emits the outcome of each, in the order of the pairs. They
   * are also stored in this order, except for long values and retried puts; with a parallelism of
   * 1, always. Puts that are refused as busy are retried until their timeout, and slow the stream
   * down.
   *
   * @param parallelism most puts under way; fewer if their keys and values make up 2 MiB
   */
  public Flow<Pair<K, V>, PutResult, NotUsed> puts(int parallelism) {
    return puts(parallelism, pair -> puts);
  }

  /**
   * Puts pairs as {@link #puts(int)} does, with options for each, such as an idempotency key.
   *
   * @param parallelism most puts under way
   */
  public Flow<Pair<K, V>, PutResult, NotUsed> puts(
      int parallelism, Function<Pair<K, V>, PutOptions> options) {
    return Flow.<Pair<K, V>>create()
        .map(pair -> request(pair, options.apply(pair), NotUsed.getInstance()))
        .via(RequestFlow.puts(parallelism))
        .map(Pair::first);
  }

  /**
   * Puts pairs as {@link #puts(int)} does, each with a context, such as the offset in a queue that
   * is to be acknowledged when the value is stored.
   *
   * @param parallelism most puts under way
   */
  public <C> FlowWithContext<Pair<K, V>, C, PutResult, C, NotUsed> putsWithContext(
      int parallelism) {
    return putsWithContext(parallelism, pair -> puts);
  }

  /**
   * Puts pairs with their contexts, and with options for each, such as an idempotency key.
   *
   * @param parallelism most puts under way
   */
  public <C> FlowWithContext<Pair<K, V>, C, PutResult, C, NotUsed> putsWithContext(
      int parallelism, Function<Pair<K, V>, PutOptions> options) {
    return FlowWithContext.fromPairs(
        Flow.<Pair<Pair<K, V>, C>>create()
            .map(
                element ->
                    request(element.first(), options.apply(element.first()), element.second()))
            .via(RequestFlow.puts(parallelism)));
  }

  private <C> RequestFlow.Request<PutResult, C> request(
      Pair<K, V> pair, PutOptions options, C context) {
    return RequestSender.encode(
        () ->
            Pair.create(reader.keys().encode(pair.first()), reader.values().encode(pair.second())),
        failure -> RequestFlow.Request.done(new PutResult.NotStored(failure), context),
        bytes ->
            new RequestFlow.Request<>(
                (long) bytes.first().length + bytes.second().length,
                options.timeout(),
                Optional.empty(),
                left ->
                    reader
                        .client()
                        .put(name(), bytes.first(), bytes.second(), options.withTimeout(left)),
                context));
  }

  /** Gets all values of each key; see {@link #gets(int)}. */
  public Flow<K, ValuesResult<V>, NotUsed> gets() {
    return gets(GETS_UNDER_WAY);
  }

  /**
   * Gets all values of each key, in the order of the keys, at the pace of the consumer. Gets that
   * are refused as busy are retried until their timeout.
   *
   * @param parallelism most gets under way and outcomes not yet consumed
   */
  public Flow<K, ValuesResult<V>, NotUsed> gets(int parallelism) {
    return RequestFlow.gets(parallelism, reader.options().timeout(), reader::get);
  }

  /** Gets the first value of each key; see {@link #gets(int)}. */
  public Flow<K, ValueResult<V>, NotUsed> getOnes(int parallelism) {
    return RequestFlow.gets(parallelism, reader.options().timeout(), reader::getOne);
  }
}
