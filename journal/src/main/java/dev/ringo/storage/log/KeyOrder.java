package dev.ringo.storage.log;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.objects.search.IndexedEntry;
import dev.ringo.storage.index.MergedKeys;
import dev.ringo.storage.index.SortedKeys;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sorted keys of a replica's log. A background thread sorts the keys of the first entries in
 * runs, and merges runs of about the same size; searches sort the few other keys. On disk, the keys
 * of a sealed chunk go to its index file. Thread-safe.
 *
 * <pre>
 *   1 ....................... sorted up to ....... last
 *   run | run | run | run | run |    not sorted
 * </pre>
 */
final class KeyOrder {

  /** Entries of the smallest run, unless a test sets another number. */
  private static final int RUN = 4096;

  /** Number of runs of the same size that are merged into one. */
  private static final int MERGE_FACTOR = 8;

  /** Maximum number of entries, in runs, whose keys a search sorts itself, within milliseconds. */
  private static final int MAX_UNSORTED = 8;

  /**
   * A search triggers background sorting once the unsorted keys reach this fraction of a run: 1/16.
   */
  private static final int SEARCH_SORT_DIVISOR = 16;

  /** The key size, in bytes, that the per-entry memory estimate already covers. */
  private static final int SHORT_KEY = 16;

  private static final Logger LOG = LoggerFactory.getLogger(KeyOrder.class);

  /** A single thread for all replicas, so that sorting does not occupy every CPU. */
  static final Executor SORTER = sorter();

  /**
   * The runs that are sorted.
   *
   * @param levels number of times that the entries of each run were merged
   * @param upTo index of the last entry in them
   */
  private record Sorted(List<SortedKeys> runs, List<Integer> levels, long upTo) {

    static final Sorted NONE = new Sorted(List.of(), List.of(), 0);

    Sorted plus(SortedKeys run) {
      List<SortedKeys> all = new ArrayList<>(runs);
      List<Integer> allLevels = new ArrayList<>(levels);
      all.add(run);
      allLevels.add(0);
      return new Sorted(all, allLevels, run.upTo()).mergeRuns();
    }

    private Sorted mergeRuns() {
      int first = runs.size() - MERGE_FACTOR;
      if (first < 0 || !levels.get(first).equals(levels.get(runs.size() - 1))) {
        return this;
      }
      List<SortedKeys> all = new ArrayList<>(runs.subList(0, first));
      List<Integer> allLevels = new ArrayList<>(levels.subList(0, first));
      all.add(merge(runs.subList(first, runs.size()), upTo));
      allLevels.add(levels.get(first) + 1);
      return new Sorted(all, allLevels, upTo).mergeRuns();
    }
  }

  /**
   * The entries after the runs, which end at {@code after}, as far as searches have sorted them.
   */
  private record Tail(long after, SortedKeys keys) {
    static Tail empty(long after) {
      return new Tail(after, SortedKeys.of(after, Collections.emptyIterator()));
    }
  }

  private static final Tail NO_TAIL = Tail.empty(0);

  private final int run;

  private final AtomicBoolean isSorting = new AtomicBoolean();
  private volatile Sorted sorted;
  private volatile Tail tail = NO_TAIL;

  private boolean isClosed;

  /** Notified of each change to {@link #accountedBytes}. */
  private final LongConsumer memory;

  /** The memory used by long keys, in bytes. */
  private long accountedBytes;

  private KeyOrder(int run, Sorted sorted, LongConsumer memory) {
    this.run = run;

    this.sorted = sorted;
    this.memory = memory;
    updateMemoryUsage();
  }

  private static Executor sorter() {
    ThreadPoolExecutor executor =
        new ThreadPoolExecutor(
            1,
            1,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> {
              Thread thread = new Thread(task, "ringo-keys");
              thread.setDaemon(true);
              return thread;
            });
    executor.allowCoreThreadTimeOut(true);
    return executor;
  }

  /**
   * Returns the key order of an empty log.
   *
   * @param memory receives the bytes by which the memory for long keys grows, on any thread
   */
  static KeyOrder create(LongConsumer memory) {
    return create(RUN, memory);
  }

  static KeyOrder create(int run, LongConsumer memory) {
    return new KeyOrder(run, Sorted.NONE, memory);
  }

  /** Closes this order, and returns that of the log without the entries after an index. */
  KeyOrder upTo(long last) {
    close();
    return new KeyOrder(run, sorted.upTo() <= last ? sorted : Sorted.NONE, memory);
  }

  /**
   * Sorts the keys of new entries in the background, if there are many.
   *
   * @param upTo index of an entry that will not be truncated
   */
  void sort(Supplier<LogScan> log, long upTo) {
    sort(log, upTo, run);
  }

  /** Sorts the keys of at least {@code min} new entries. */
  private void sort(Supplier<LogScan> log, long upTo, int min) {
    if (upTo - sorted.upTo() >= min && isSorting.compareAndSet(false, true)) {
      SORTER.execute(
          () -> {
            try {
              sortNow(log.get(), upTo, min);
            } catch (DamagedEntryException | UncheckedIOException e) {
              LOG.debug("Keys cannot be sorted now: {}", e.toString());
            } finally {
              isSorting.set(false);
            }
          });
    }
  }

  private void sortNow(LogScan scan, long upTo, int min) {

    Sorted now = sorted;
    while (upTo - now.upTo() >= min) {
      Sorted more = withNextRun(now, scan, upTo);
      if (!replace(more)) {
        return;
      }
      now = more;
    }
  }

  private Sorted withNextRun(Sorted before, LogScan scan, long upTo) {
    long last = Math.min(upTo, before.upTo() + run);
    return before.plus(SortedKeys.of(last, scan.records(before.upTo() + 1, last).iterator()));
  }

  /** Returns all keys of a sealed log as one run. To be called by the {@link #SORTER}. */
  SortedKeys sortAll(LogScan scan, long seal) {
    Sorted all = sorted;
    while (all.upTo() < seal) {
      all = withNextRun(all, scan, seal);
    }
    return merge(all.runs(), seal);
  }

  /** Returns false if the order is closed. */
  private synchronized boolean replace(Sorted after) {
    if (isClosed) {
      return false;
    }
    sorted = after;
    tail = NO_TAIL;
    updateMemoryUsage();
    return true;
  }

  private static Iterator<IndexedEntry> merged(List<Iterator<IndexedEntry>> sources) {
    return new MergedKeys<>(sources, IndexedEntry.ORDER);
  }

  private static SortedKeys merge(List<SortedKeys> runs, long upTo) {
    return SortedKeys.of(upTo, merged(runs.stream().map(SortedKeys::all).toList()));
  }

  /** Whether enough keys are sorted for a search. If not, sorting is in progress. */
  boolean isReady(Supplier<LogScan> log, long upTo) {

    // So the next search has fewer keys to sort itself.
    sort(log, upTo, Math.max(1, run / SEARCH_SORT_DIVISOR));
    return upTo - sorted.upTo() <= (long) MAX_UNSORTED * run;
  }

  /** Returns runs with at least the entries up to an index, which will not be truncated. */
  List<SortedKeys> runs(LogScan scan, long upTo) {
    Sorted now = sorted;
    if (now.upTo() >= upTo) {
      return now.runs();
    }
    Tail known = tail;
    SortedKeys rest = (known.after() == now.upTo() ? known : Tail.empty(now.upTo())).keys();
    if (rest.upTo() < upTo) {
      Iterator<IndexedEntry> added = scan.records(rest.upTo() + 1, upTo).iterator();
      rest = SortedKeys.of(upTo, merged(List.of(rest.all(), added)));
      tail = new Tail(now.upTo(), rest);
    }
    return Stream.concat(now.runs().stream(), Stream.of(rest)).toList();
  }

  synchronized long accountedBytes() {
    return accountedBytes;
  }

  private synchronized void updateMemoryUsage() {
    long all = sorted.runs().stream().mapToLong(SortedKeys::length).sum();
    long bytes = isClosed ? 0 : Math.max(0, all - SHORT_KEY * sorted.upTo());
    memory.accept(bytes - accountedBytes);
    accountedBytes = bytes;
  }

  /** Stops sorting and memory accounting. */
  synchronized void close() {
    isClosed = true;
    updateMemoryUsage();
  }
}
