package dev.ringo.client;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.FlowWithContext;
import akka.stream.javadsl.Source;
import dev.ringo.ring.DomainName;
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
public interface Domain<K, V> {

  /** Default number of puts that a stream has under way. */
  int PUTS_UNDER_WAY = 256;

  /** Default number of gets that a stream has under way. */
  int GETS_UNDER_WAY = 64;

  DomainName name();

  /** Returns the domain with other options for puts. */
  Domain<K, V> withPuts(PutOptions options);

  /** Returns the domain with other options for reads. */
  Domain<K, V> withGets(GetOptions options);

  /**
   * Returns the domain with streams of entries, and subscriptions, that skip entries which no retry
   * can read: those that are damaged in all copies while no node is missing, values that are too
   * long, and keys and values that the codecs cannot decode. Without this, a stream fails at each
   * of them. It still fails at a lost value that has a file of its own.
   *
   * @param report receives the failure of each skipped entry, of some more than once
   */
  Domain<K, V> skipping(Consumer<ReadException> report);

  /** Creates the domain, with {@code ringo.domain.replicas} replicas. */
  CompletionStage<CreateResult> create();

  CompletionStage<CreateResult> create(CreateOptions options);

  /** Deletes the domain with all of its values, for good. */
  CompletionStage<DeleteResult> delete();

  /** Adds a value under a key. */
  CompletionStage<PutResult> put(K key, V value);

  CompletionStage<PutResult> put(K key, V value, PutOptions options);

  /** Returns all values of a key. */
  CompletionStage<ValuesResult<V>> get(K key);

  /** Continues a get whose answer had more values. */
  CompletionStage<ValuesResult<V>> next(ValuesResult.Cursor cursor);

  /** Returns the first value of a key. */
  CompletionStage<ValueResult<V>> getOne(K key);

  /**
   * Streams all values of a key, however many, at the pace of the consumer. Fails with a {@link
   * ReadException} if they cannot be read.
   */
  Source<V, NotUsed> values(K key);

  /** Streams the entries from the start; see {@link #entries(ScanCursor)}. */
  Source<DomainEntry<K, V>, NotUsed> entries();

  /**
   * Streams the entries from a place on, in the order of their acknowledgement, up to the last one
   * that was acknowledged when the stream started. Reads one page ahead of the consumer. Fails with
   * a {@link ReadException} if an entry cannot be read; {@link DomainEntry#next} of the last entry
   * is the place from which another stream can continue.
   */
  Source<DomainEntry<K, V>, NotUsed> entries(ScanCursor from);

  /** Streams entries as {@link #entries(ScanCursor)} does, and continues with new ones for ever. */
  Source<DomainEntry<K, V>, NotUsed> follow(ScanCursor from);

  /**
   * Returns a reader of all entries that continues at its last place after a restart.
   *
   * @param name of the subscription, and its key in the table
   * @param places table that stores the subscription's place
   */
  Subscription<K, V> subscription(String name, Table<String, byte[]> places);

  /** Streams all keys; see {@link #keys(Object, Optional, long)}. */
  Source<K, NotUsed> keys();

  /** Streams the keys that begin with the bytes of {@code prefix}. */
  Source<K, NotUsed> keys(K prefix);

  /**
   * Streams the keys that begin with the bytes of {@code prefix} and come after {@code after}: each
   * once, in the order of the unsigned bytes. A key that is put meanwhile may be missing. Fails as
   * {@link #entries(ScanCursor)} does; another stream can continue after the last key.
   *
   * @param most number of keys after which the stream ends
   */
  Source<K, NotUsed> keys(K prefix, Optional<K> after, long most);

  /** Puts pairs of a key and a value; see {@link #puts(int)}. */
  Flow<Pair<K, V>, PutResult, NotUsed> puts();

  /**
   * Puts pairs of a key and a value, and emits the outcome of each, in the order of the pairs. They
   * are also stored in this order, except for long values and retried puts; with a parallelism of
   * 1, always. Puts that are refused as busy are retried until their timeout, and slow the stream
   * down.
   *
   * @param parallelism most puts under way; fewer if their keys and values make up 2 MiB
   */
  Flow<Pair<K, V>, PutResult, NotUsed> puts(int parallelism);

  /**
   * Puts pairs as {@link #puts(int)} does, with options for each, such as an idempotency key.
   *
   * @param parallelism most puts under way
   */
  Flow<Pair<K, V>, PutResult, NotUsed> puts(
      int parallelism, Function<Pair<K, V>, PutOptions> options);

  /**
   * Puts pairs as {@link #puts(int)} does, each with a context, such as the offset in a queue that
   * is to be acknowledged when the value is stored.
   *
   * @param parallelism most puts under way
   */
  <C> FlowWithContext<Pair<K, V>, C, PutResult, C, NotUsed> putsWithContext(
      int parallelism);

  /**
   * Puts pairs with their contexts, and with options for each, such as an idempotency key.
   *
   * @param parallelism most puts under way
   */
  <C> FlowWithContext<Pair<K, V>, C, PutResult, C, NotUsed> putsWithContext(
      int parallelism, Function<Pair<K, V>, PutOptions> options);

  /** Gets all values of each key; see {@link #gets(int)}. */
  Flow<K, ValuesResult<V>, NotUsed> gets();

  /**
   * Gets all values of each key, in the order of the keys, at the pace of the consumer. Gets that
   * are refused as busy are retried until their timeout.
   *
   * @param parallelism most gets under way and outcomes not yet consumed
   */
  Flow<K, ValuesResult<V>, NotUsed> gets(int parallelism);

  /** Gets the first value of each key; see {@link #gets(int)}. */
  Flow<K, ValueResult<V>, NotUsed> getOnes(int parallelism);
}
