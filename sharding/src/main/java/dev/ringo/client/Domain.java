package dev.ringo.client;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.FlowWithContext;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import dev.ringo.model.CreateOptions;
import dev.ringo.model.CreateResult;
import dev.ringo.model.DeleteResult;
import dev.ringo.model.DomainEntry;
import dev.ringo.model.GetOptions;
import dev.ringo.model.KeyOrFolder;
import dev.ringo.model.PutOptions;
import dev.ringo.model.PutResult;
import dev.ringo.model.ReadException;
import dev.ringo.model.ScanCursor;
import dev.ringo.model.ValueResult;
import dev.ringo.model.ValuesResult;
import dev.ringo.model.Version;
import dev.ringo.ring.DomainName;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A typed view of a domain. Cheap to create, and thread-safe. By default, a put times out after 10
 * s and a read after 30 s (per page in a stream), retries included; {@link #withPuts} and {@link
 * #withGets} change that. Retries do not duplicate a put. Stages complete with a result, as those
 * of {@link RingoClient} do.
 *
 * <p>A value of more than {@code ringo.client.max-reply-bytes} (16 MiB) can be put, but only {@link
 * #getStream} reads it.
 */
public interface Domain<K, V> {

  /** Default number of puts that a stream has in flight. */
  int DEFAULT_PUT_PARALLELISM = 256;

  /** Default number of gets that a stream has in flight. */
  int DEFAULT_GET_PARALLELISM = 64;

  DomainName name();

  /** Returns a view of this domain that uses the given put options. */
  Domain<K, V> withPuts(PutOptions options);

  /** Returns a view of this domain that uses the given read options. */
  Domain<K, V> withGets(GetOptions options);

  /**
   * Returns a view of this domain whose entry streams and subscriptions skip permanently unreadable
   * entries instead of failing: entries that are corrupt on all replicas while no node is missing,
   * oversized values, and keys or values that the codecs cannot decode. A lost blob still fails the
   * stream.
   *
   * @param report called at least once with the failure of each skipped entry
   */
  Domain<K, V> skipping(Consumer<ReadException> report);

  /** Creates the domain, with {@code ringo.domain.replicas} replicas. */
  CompletionStage<CreateResult> create();

  CompletionStage<CreateResult> create(CreateOptions options);

  /** Permanently deletes the domain and all of its values. */
  CompletionStage<DeleteResult> delete();

  /** Adds a value under a key. In a bucket without versioning, it replaces the value. */
  CompletionStage<PutResult> put(K key, V value);

  CompletionStage<PutResult> put(K key, V value, PutOptions options);

  /** Adds a value with metadata; see {@link PutOptions#withMetadata}. */
  CompletionStage<PutResult> put(K key, V value, Metadata metadata);

  /** Adds a value from a stream; see {@link #putStream(Object, Source, PutOptions)}. */
  CompletionStage<PutResult> putStream(K key, Source<ByteString, ?> value);

  /**
   * Adds a value whose bytes come from a stream, such as {@code FileIO.fromPath(file)}, without the
   * codec. A large one goes through a temporary file instead of the heap. The timeout begins at the
   * end of the stream, and a member without replicas adds a second per MiB.
   *
   * @param value at most {@link dev.ringo.model.ValueLimits#max} bytes, by default 100 MiB on disk
   * @return fails with the stream's exception if that fails; nothing is stored then
   */
  CompletionStage<PutResult> putStream(K key, Source<ByteString, ?> value, PutOptions options);

  /** Adds a value only if the key has none. See {@link PutOptions#ifAbsent}. */
  CompletionStage<PutResult> putIfAbsent(K key, V value);

  /** Returns all values of a key. */
  CompletionStage<ValuesResult<V>> get(K key);

  /** Fetches the next page of a get. */
  CompletionStage<ValuesResult<V>> next(ValuesResult.Cursor cursor);

  /** Returns the current value of a key, as {@link #getLatest} does. */
  default CompletionStage<ValueResult<V>> getOne(K key) {
    return getLatest(key);
  }

  /** Returns the oldest value of a key, also behind a delete marker. */
  CompletionStage<ValueResult<V>> getFirst(K key);

  /** Returns the newest value of a key. A deleted S3 object has none. */
  CompletionStage<ValueResult<V>> getLatest(K key);

  /**
   * Streams the bytes of the newest value of a key, whatever its size, without the codec. Fails
   * with a {@link java.util.NoSuchElementException} if the key has none, or with a {@link
   * ReadException}.
   */
  Source<ByteString, NotUsed> getStream(K key);

  /** Returns the value of a key that has an entry id. */
  CompletionStage<ValueResult<V>> getVersion(K key, EntryId id);

  /** Streams the ids, sizes and metadata of a key's values; see {@link RingoClient#versions}. */
  Source<Version, NotUsed> versions(K key);

  /**
   * Streams all values of a key, with backpressure. Fails with a {@link ReadException} if they
   * cannot be read.
   */
  Source<V, NotUsed> values(K key);

  /** Streams the entries from the start; see {@link #entries(ScanCursor)}. */
  Source<DomainEntry<K, V>, NotUsed> entries();

  /**
   * Streams the entries from a position, in acknowledgement order, up to the last one that was
   * acknowledged when the stream started. Reads one page ahead of the consumer. Fails with a {@link
   * ReadException} if an entry cannot be read; {@link DomainEntry#next} of the last entry is the
   * position from which another stream can continue.
   */
  Source<DomainEntry<K, V>, NotUsed> entries(ScanCursor from);

  /**
   * Streams entries as {@link #entries(ScanCursor)} does, and continues with new ones indefinitely.
   */
  Source<DomainEntry<K, V>, NotUsed> follow(ScanCursor from);

  /**
   * Returns a consumer of all entries that resumes from its stored offset after a restart.
   *
   * @param name name of the subscription, and its key in the table
   * @param offsets table that stores the subscription's offset
   */
  Subscription<K, V> subscription(String name, Table<String, byte[]> offsets);

  /** Streams all keys; see {@link #keys(Object, Optional, long)}. */
  Source<K, NotUsed> keys();

  /** Streams the keys that begin with the bytes of {@code prefix}. */
  Source<K, NotUsed> keys(K prefix);

  /**
   * Streams the keys that begin with the bytes of {@code prefix} and come after {@code after}: each
   * once, in unsigned lexicographic order. A key that is put concurrently may be missing. Fails as
   * {@link #entries(ScanCursor)} does; another stream can continue after the last key.
   *
   * @param max maximum number of keys to emit
   */
  Source<K, NotUsed> keys(K prefix, Optional<K> after, long max);

  /**
   * Streams one level of a key hierarchy, in the order of {@link #keys(Object, Optional, long)}.
   * Keys that contain the delimiter after the prefix are grouped into folders. A folder costs at
   * most one request, however many keys it has.
   *
   * @param delimiter usually a slash; an empty one groups nothing
   * @param after exclusive lower bound of the names, such as the last name of another stream
   * @param max maximum number of keys and folders to emit
   */
  Source<KeyOrFolder<K>, NotUsed> list(K prefix, K delimiter, Optional<K> after, long max);

  /** Puts key-value pairs; see {@link #puts(int)}. */
  Flow<Pair<K, V>, PutResult, NotUsed> puts();

  /**
   * Puts key-value pairs, and emits the outcome of each, in the order of the pairs. A put waits for
   * the outcome of the previous one with its key, so the acknowledged values of a key are stored in
   * this order. Blobs and retried puts can be overtaken by those of other keys, unless the
   * parallelism is 1. Puts that are refused as busy are retried until their timeout, and slow the
   * stream down.
   *
   * @param parallelism maximum number of puts in flight; fewer if their keys and values reach 2 MiB
   */
  Flow<Pair<K, V>, PutResult, NotUsed> puts(int parallelism);

  /**
   * Puts pairs as {@link #puts(int)} does, with options for each, such as an idempotency key.
   *
   * @param parallelism maximum number of puts in flight
   */
  Flow<Pair<K, V>, PutResult, NotUsed> puts(
      int parallelism, Function<Pair<K, V>, PutOptions> options);

  /**
   * Puts pairs as {@link #puts(int)} does, each with a context, such as the offset in a queue that
   * is to be acknowledged when the value is stored.
   *
   * @param parallelism maximum number of puts in flight
   */
  <C> FlowWithContext<Pair<K, V>, C, PutResult, C, NotUsed> putsWithContext(int parallelism);

  /**
   * Puts pairs with their contexts, and with options for each, such as an idempotency key.
   *
   * @param parallelism maximum number of puts in flight
   */
  <C> FlowWithContext<Pair<K, V>, C, PutResult, C, NotUsed> putsWithContext(
      int parallelism, Function<Pair<K, V>, PutOptions> options);

  /** Gets all values of each key; see {@link #gets(int)}. */
  Flow<K, ValuesResult<V>, NotUsed> gets();

  /**
   * Gets all values of each key, in the order of the keys, with backpressure. Gets that are refused
   * as busy are retried until their timeout.
   *
   * @param parallelism maximum number of gets in flight and outcomes not yet consumed
   */
  Flow<K, ValuesResult<V>, NotUsed> gets(int parallelism);

  /** Gets the current value of each key; see {@link #gets(int)}. */
  Flow<K, ValueResult<V>, NotUsed> getOnes(int parallelism);
}
