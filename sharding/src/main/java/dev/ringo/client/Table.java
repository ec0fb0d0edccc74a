package dev.ringo.client;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.FlowWithContext;
import akka.stream.javadsl.Source;
import dev.ringo.model.CreateTableResult;
import dev.ringo.model.FetchResult;
import dev.ringo.model.GetAllResult;
import dev.ringo.model.GetOptions;
import dev.ringo.model.LockResult;
import dev.ringo.model.SizeResult;
import dev.ringo.model.TableChange;
import dev.ringo.model.TableCursor;
import dev.ringo.model.TableItem;
import dev.ringo.model.TableOptions;
import dev.ringo.model.TimeToLive;
import dev.ringo.model.UpdateResult;
import dev.ringo.model.ValueResult;
import dev.ringo.model.WriteResult;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * A typed, replicated map. Cheap to create, and thread-safe. An encoded key has 1 to 4,096 bytes,
 * and an encoded value at most {@code ringo.value.inline-max}, or {@code ringo.value.max} in a
 * cluster without disks.
 *
 * <p>All operations on a key are linearizable: each takes effect at one moment between its call and
 * its response, for all clients, even during node failures and network partitions. Only a read with
 * {@link GetOptions.Read#ANY} may return an older value. Every change gives a key a higher version.
 *
 * <p>A key can have a time to live. Its expiry is a deletion that the cluster makes within a second
 * after the deadline, and never before it. A put replaces the deadline along with the value; an
 * update and an increment keep it. A time to live that is not positive, or above {@link
 * TimeToLive#MAX}, causes an {@link IllegalArgumentException}.
 *
 * <p>By default, a write times out after 10 s and a read after 30 s (per page in a stream), retries
 * included; {@link #withWriteTimeout} and {@link #withGets} change that. Expected failures are
 * returned as results. Stages complete on the system's default dispatcher, so run blocking work on
 * a different one. Arrays that are passed in must not change before the stage completes.
 */
public interface Table<K, V> {

  int DEFAULT_PUT_PARALLELISM = Domain.DEFAULT_PUT_PARALLELISM;

  int DEFAULT_GET_PARALLELISM = Domain.DEFAULT_GET_PARALLELISM;

  DomainName name();

  /** Returns a view of this table with the given timeout for writes and creation. */
  Table<K, V> withWriteTimeout(Duration timeout);

  /** Returns a view of this table that uses the given read options. */
  Table<K, V> withGets(GetOptions options);

  /** Returns a view of this table whose writes, also in streams, have the given time to live. */
  Table<K, V> withTimeToLive(TimeToLive ttl);

  /**
   * Creates the table with {@code ringo.domain.replicas} and a partition for each storage node, at
   * least {@code ringo.table.partitions}.
   */
  CompletionStage<CreateTableResult> create();

  CompletionStage<CreateTableResult> create(TableOptions options);

  /** Returns the time to live of puts that give none; missing if their keys do not expire. */
  CompletionStage<ValueResult<Duration>> defaultTimeToLive();

  /**
   * Changes the default for all puts that begin afterwards, and returns the new one. Existing keys
   * keep their deadlines. After a timeout, the change may still take effect.
   *
   * @param ttl empty to remove the default
   * @throws IllegalArgumentException unless the time is whole seconds, from 1 to {@link
   *     TimeToLive#MAX}
   */
  CompletionStage<ValueResult<Duration>> setDefaultTimeToLive(Optional<Duration> ttl);

  CompletionStage<ValueResult<V>> get(K key);

  /** Returns the value of a key, or {@code other} if it has none. */
  CompletionStage<ValueResult<V>> getOrDefault(K key, V other);

  /** Returns the value, version and deadline of a key. */
  CompletionStage<FetchResult<V>> fetch(K key);

  /** Reads many keys, each at its own moment, within the timeout of one read. */
  CompletionStage<GetAllResult<K, V>> getAll(Collection<K> keys);

  CompletionStage<WriteResult> put(K key, V value);

  /** Sets a key that expires after a time. */
  default CompletionStage<WriteResult> put(K key, V value, Duration ttl) {
    return withTimeToLive(new TimeToLive.For(ttl)).put(key, value);
  }

  CompletionStage<WriteResult> delete(K key);

  /** Sets a key if it has no value; otherwise returns a {@link WriteResult.Conflict}. */
  CompletionStage<WriteResult> putIfAbsent(K key, V value);

  default CompletionStage<WriteResult> putIfAbsent(K key, V value, Duration ttl) {
    return withTimeToLive(new TimeToLive.For(ttl)).putIfAbsent(key, value);
  }

  /**
   * Sets a key if it has the given version; otherwise returns a {@link WriteResult.Conflict}.
   *
   * @param version the expected version, or 0 if the key must have no value
   * @throws IllegalArgumentException if the version is negative
   */
  CompletionStage<WriteResult> compareAndSet(K key, long version, V value);

  default CompletionStage<WriteResult> compareAndSet(K key, long version, V value, Duration ttl) {
    return withTimeToLive(new TimeToLive.For(ttl)).compareAndSet(key, version, value);
  }

  /**
   * Deletes a key if it has the given version; otherwise returns a {@link WriteResult.Conflict}.
   *
   * @throws IllegalArgumentException if the version is negative
   */
  CompletionStage<WriteResult> compareAndDelete(K key, long version);

  /**
   * Sets a key to the result of a function, atomically. The function runs on another thread, again
   * after each conflict, and must have no side effects. Updates of one key through one client run
   * in the order of the calls.
   *
   * @param initial argument of the function if the key has no value
   * @return fails if the function throws or returns null
   */
  CompletionStage<UpdateResult<V>> update(K key, V initial, UnaryOperator<V> function);

  default CompletionStage<UpdateResult<V>> update(
      K key, V initial, UnaryOperator<V> function, Duration ttl) {
    return withTimeToLive(new TimeToLive.For(ttl)).update(key, initial, function);
  }

  /**
   * Gives a key a new deadline and a new version, and keeps its value. Returns a {@link
   * WriteResult.Conflict} if it has no value.
   *
   * @param ttl counts from now, so it may also bring the deadline closer
   */
  default CompletionStage<WriteResult> extend(K key, Duration ttl) {
    return extend(key, OptionalLong.empty(), new TimeToLive.For(ttl));
  }

  /**
   * Like {@link #extend(Object, Duration)}, but can also remove the deadline.
   *
   * @param version if present, the key must have this version
   * @throws IllegalArgumentException if the version is negative
   */
  CompletionStage<WriteResult> extend(K key, OptionalLong version, TimeToLive ttl);

  /**
   * Adds to the value of a key, atomically, and returns the sum. The partition's owner does that,
   * so concurrent increments do not conflict, and one that the client resends counts once.
   *
   * <p>The value is a decimal integer of 64 bits in ASCII, as {@code Codec.json} writes a {@code
   * Long}, whatever this table's codec. A key without a value counts as 0. Another value, or a sum
   * that overflows, is refused with the reason {@code INVALID}.
   */
  CompletionStage<UpdateResult<Long>> increment(K key, long addend);

  /** Like {@link #increment(Object, long)}, and gives the key a new deadline. */
  default CompletionStage<UpdateResult<Long>> increment(K key, long addend, Duration ttl) {
    return withTimeToLive(new TimeToLive.For(ttl)).increment(key, addend);
  }

  /**
   * Acquires a lock, which is a key with a time to live that is renewed while it is held. Its value
   * is a random id in ASCII, whatever this table's codec, so give locks a table of their own. A
   * waiter is woken by a watch. Waiters are in no order, and a lock is not reentrant.
   *
   * @param wait how long to wait for other holders; zero for one attempt
   * @param lease how long the lock outlives a holder that has crashed or is cut off
   * @throws IllegalArgumentException if the wait is negative, or the lease is no valid time to live
   */
  CompletionStage<LockResult> tryLock(K key, Duration wait, Duration lease);

  /** Sets many keys, each independently, within the timeout of one write. */
  CompletionStage<List<WriteResult>> putAll(List<Map.Entry<K, V>> entries);

  Flow<Pair<K, V>, WriteResult, NotUsed> puts();

  /**
   * Sets keys to values, and returns the results in order. Puts of one key run one after the other,
   * so the last one wins, unless one before it is an {@link WriteResult.UnknownWrite}. Retries puts
   * for which the cluster or this client is too busy.
   *
   * @param parallelism maximum number of puts in flight; fewer if their keys and values exceed 2
   *     MiB
   */
  Flow<Pair<K, V>, WriteResult, NotUsed> puts(int parallelism);

  /** Sets keys as {@link #puts(int)} does, each with a context such as an offset in a queue. */
  <C> FlowWithContext<Pair<K, V>, C, WriteResult, C, NotUsed> putsWithContext(int parallelism);

  Flow<K, ValueResult<V>, NotUsed> gets();

  /**
   * Returns the values of keys in order. Retries gets for which the cluster or this client is too
   * busy.
   *
   * @param parallelism maximum number of gets in flight and results not yet taken downstream
   */
  Flow<K, ValueResult<V>, NotUsed> gets(int parallelism);

  /** Returns the values and versions of keys; see {@link #gets(int)}. */
  Flow<K, FetchResult<V>, NotUsed> fetches(int parallelism);

  /**
   * Returns all keys with a value, unordered, from a snapshot of each partition. The stream fails
   * with a {@link dev.ringo.model.ReadException} if a partition cannot be read, if the replica
   * being read becomes unavailable, or if the reader pauses for more than 30 s.
   */
  Source<TableItem<K, V>, NotUsed> entries();

  /**
   * Returns the {@link #entries()} of one partition, even if others are unavailable. A key's
   * partition is the CRC-32 of its bytes modulo the number of partitions.
   *
   * @param partition counted from 0; the stream fails with a {@link dev.ringo.model.ReadException}
   *     if the table has no such partition
   */
  Source<TableItem<K, V>, NotUsed> entries(int partition);

  /** Returns the keys of {@link #entries()}, and fails in the same cases. */
  Source<K, NotUsed> keys();

  /**
   * Returns all changes from now on; see {@link #watch(TableCursor)}. May omit changes that were
   * acknowledged before {@link TableChange.CaughtUp}.
   */
  Source<TableChange<K, V>, NotUsed> watch();

  /**
   * Streams all changes after a cursor, indefinitely. The changes of a key come in order, without
   * duplicates. Begins with all entries at {@link TableCursor#START}. Omits changes that were
   * compacted away, but never the newest one of a key. Fails with a {@link
   * dev.ringo.model.ReadException} if a partition does not respond within the read timeout. Another
   * stream can resume at the last {@link TableChange#next}.
   */
  Source<TableChange<K, V>, NotUsed> watch(TableCursor from);

  /**
   * Returns the changes of one key after a version, indefinitely; an empty value means a deletion.
   * Begins with the current value if the version is 0. Fails like {@link #watch(TableCursor)}.
   */
  Source<TableItem<K, Optional<V>>, NotUsed> watch(K key, long version);

  /** Returns the changes of one key from now on. */
  Source<TableItem<K, Optional<V>>, NotUsed> watch(K key);

  /**
   * Returns the keys with a value that begin with the bytes of {@code prefix} and come after {@code
   * after}, in unsigned lexicographic order. A key that is set concurrently may be missing. Fails
   * with a {@link dev.ringo.model.ReadException} if a partition does not respond within the read
   * timeout.
   *
   * @param max maximum number of keys to emit
   */
  Source<K, NotUsed> keys(K prefix, Optional<K> after, long max);

  CompletionStage<SizeResult> size();
}
