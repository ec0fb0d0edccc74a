package dev.ringo.client;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.FlowWithContext;
import akka.stream.javadsl.Source;
import dev.ringo.ring.DomainName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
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
public interface Table<K, V> {

  int PUTS_UNDER_WAY = Domain.PUTS_UNDER_WAY;

  int GETS_UNDER_WAY = Domain.GETS_UNDER_WAY;

  DomainName name();

  /** Returns the table with another time limit for writes and for its creation. */
  Table<K, V> withWriteTimeout(Duration timeout);

  /** Returns the table with other options for reads. */
  Table<K, V> withGets(GetOptions options);

  /**
   * Creates the table with {@code ringo.domain.replicas} and a partition for each node with copies,
   * at least {@code ringo.table.partitions}.
   */
  CompletionStage<CreateTableResult> create();

  CompletionStage<CreateTableResult> create(TableOptions options);

  CompletionStage<ValueResult<V>> get(K key);

  /** Returns the value of a key, or {@code other} if it has none. */
  CompletionStage<ValueResult<V>> getOrDefault(K key, V other);

  /** Returns the value and version of a key. */
  CompletionStage<FetchResult<V>> fetch(K key);

  CompletionStage<WriteResult> put(K key, V value);

  CompletionStage<WriteResult> delete(K key);

  /** Sets a key if it has no value. */
  CompletionStage<WriteResult> putIfAbsent(K key, V value);

  /** Sets a key if it has this version; 0 means that it has no value. */
  CompletionStage<WriteResult> compareAndSet(K key, long version, V value);

  /** Deletes a key if it has this version. */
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

  /** Sets many keys, each independently, within the time limit of one write. */
  CompletionStage<List<WriteResult>> putAll(List<Map.Entry<K, V>> entries);

  Flow<Pair<K, V>, WriteResult, NotUsed> puts();

  /**
   * Sets keys to values, and returns the results in order. Puts of one key run one after the other,
   * so the last one stays, unless one before it is an {@link WriteResult.UnknownWrite}. Repeats
   * puts for which the cluster or this client is too busy.
   *
   * @param parallelism most puts under way; fewer if their keys and values exceed 2 MiB
   */
  Flow<Pair<K, V>, WriteResult, NotUsed> puts(int parallelism);

  /** Sets keys as {@link #puts(int)} does, each with a context such as a place in a queue. */
  <C> FlowWithContext<Pair<K, V>, C, WriteResult, C, NotUsed> putsWithContext(
      int parallelism);

  Flow<K, ValueResult<V>, NotUsed> gets();

  /**
   * Returns the values of keys in order. Repeats gets for which the cluster or this client is too
   * busy.
   *
   * @param parallelism most gets under way and results not yet taken downstream
   */
  Flow<K, ValueResult<V>, NotUsed> gets(int parallelism);

  /** Returns the values and versions of keys; see {@link #gets(int)}. */
  Flow<K, FetchResult<V>, NotUsed> fetches(int parallelism);

  /**
   * Returns all keys with a value, unordered, each partition as of one moment. The stream fails
   * with a {@link ReadException} if a partition cannot be read, if the copy that is read goes away,
   * or if the reader pauses for more than 30 s.
   */
  Source<TableItem<K, V>, NotUsed> entries();

  /** Returns the keys of {@link #entries}, and fails in the same cases. */
  Source<K, NotUsed> keys();

  /**
   * Returns all changes from now on; see {@link #watch(TableCursor)}. May omit changes that were
   * acknowledged before {@link TableChange.CaughtUp}.
   */
  Source<TableChange<K, V>, NotUsed> watch();

  /**
   * Streams all changes after a place, and never ends. The changes of a key come in order, none
   * twice. Begins with all entries at {@link TableCursor#START}. Omits changes that were compacted
   * away, but never the newest one of a key. Fails with a {@link ReadException} if a partition does
   * not answer in the time for reads. Another stream can resume at the last {@link
   * TableChange#next}.
   */
  Source<TableChange<K, V>, NotUsed> watch(TableCursor from);

  /**
   * Returns the changes of one key after a version, without an end; no value stands for a deletion.
   * Begins with the present value after version 0. Fails like {@link #watch(TableCursor)}.
   */
  Source<TableItem<K, Optional<V>>, NotUsed> watch(K key, long version);

  /** Returns the changes of one key from now on. */
  Source<TableItem<K, Optional<V>>, NotUsed> watch(K key);

  /**
   * Returns the keys with a value that begin with the bytes of {@code prefix} and come after {@code
   * after}, in the order of the unsigned bytes. A key that is set meanwhile may be missing. Fails
   * with a {@link ReadException} if a partition does not answer in the time for reads.
   *
   * @param most number of keys after which the stream ends
   */
  Source<K, NotUsed> keys(K prefix, Optional<K> after, long most);

  CompletionStage<SizeResult> size();
}
