package dev.ringo.storage.log;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.file.Disk;
import dev.ringo.journal.EntryFile;
import dev.ringo.objects.search.IndexedEntry;
import dev.ringo.storage.index.MappedFile;
import dev.ringo.storage.index.MergedKeys;
import dev.ringo.storage.index.SortedKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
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
 * of a sealed chunk go to a file. The replica rebuilds this file from the entries if it is missing
 * or damaged. Thread-safe.
 *
 * <pre>
 *   1 ....................... sorted up to ....... last
 *   run | run | run | run | run |    not sorted
 * </pre>
 */
final class KeyOrder {

  static final String FILE = "keys";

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
  private static final Executor SORTER = sorter();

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
      all.add(SortedKeys.of(encode(0, runs.subList(first, runs.size()))));
      allLevels.add(levels.get(first) + 1);
      return new Sorted(all, allLevels, upTo).mergeRuns();
    }

    byte[] encode(long dataId, List<SortedKeys> inputs) {
      return SortedKeys.encode(dataId, upTo, merged(inputs.stream().map(SortedKeys::all).toList()));
    }
  }

  /**
   * The entries after the runs, which end at {@code after}, as far as searches have sorted them.
   */
  private record Tail(long after, SortedKeys keys) {
    static Tail empty(long after) {
      return new Tail(
          after, SortedKeys.of(SortedKeys.encode(0, after, Collections.emptyIterator())));
    }
  }

  private static final Tail NO_TAIL = Tail.empty(0);

  private final int run;

  /** The file with the entries of a sealed chunk. */
  private final Optional<EntryFile> data;

  private final AtomicBoolean isSorting = new AtomicBoolean();
  private volatile Sorted sorted;
  private volatile Tail tail = NO_TAIL;
  private volatile boolean isInFile;
  private boolean isClosed;

  /** Notified of each change to {@link #accountedBytes}. */
  private final LongConsumer memory;

  /** The memory used by long keys, in bytes, unless they will be written to a file. */
  private long accountedBytes;

  private KeyOrder(int run, Optional<EntryFile> data, Sorted sorted, LongConsumer memory) {
    this.run = run;
    this.data = data;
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
    return new KeyOrder(run, Optional.empty(), Sorted.NONE, memory);
  }

  /** Closes this order, and returns that of the same log after its seal, in a file. */
  KeyOrder sealed(Optional<EntryFile> entries) {
    close();
    return new KeyOrder(run, entries, sorted, memory);
  }

  /** Closes this order, and returns that of the log without the entries after an index. */
  KeyOrder upTo(long last) {
    close();
    return new KeyOrder(run, data, sorted.upTo() <= last ? sorted : Sorted.NONE, memory);
  }

  /**
   * Sorts the keys of new entries in the background, if there are many, or if the file is missing.
   *
   * @param upTo index of an entry that will not be truncated
   */
  void sort(Supplier<LogScan> log, long upTo) {
    sort(log, upTo, run);
  }

  /** Sorts the keys of at least {@code min} new entries, or of fewer if the file is missing. */
  private void sort(Supplier<LogScan> log, long upTo, int min) {
    boolean shouldSort = upTo - sorted.upTo() >= min || (data.isPresent() && !isInFile);
    if (shouldSort && isSorting.compareAndSet(false, true)) {
      SORTER.execute(
          () -> {
            try {
              sortNow(log.get(), upTo, data.isPresent() ? 1 : min);
            } catch (DamagedEntryException | UncheckedIOException e) {
              LOG.debug("Keys cannot be sorted now: {}", e.toString());
            } finally {
              isSorting.set(false);
            }
          });
    }
  }

  private void sortNow(LogScan scan, long upTo, int min) {
    if (data.isPresent() && !isInFile && open()) {
      return;
    }
    Sorted now = sorted;
    while (upTo - now.upTo() >= min) {
      long last = Math.min(upTo, now.upTo() + run);
      Iterator<IndexedEntry> keys = scan.records(now.upTo() + 1, last).iterator();
      Sorted more = now.plus(SortedKeys.of(SortedKeys.encode(0, last, keys)));
      if (!replace(now, more)) {
        return;
      }
      now = more;
    }
    if (data.isPresent()) {
      write(data.get(), now);
    }
  }

  /** Returns false if the order is closed, or if a search has discarded the runs meanwhile. */
  private synchronized boolean replace(Sorted before, Sorted after) {
    if (isClosed || !sorted.equals(before)) {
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

  private void write(EntryFile entries, Sorted all) {
    byte[] file = all.encode(entries.id(), all.runs());
    synchronized (this) {
      if (!isClosed) {
        try {
          Disk.replace(entries.sibling(FILE), file);
          open();
        } catch (IOException e) {
          LOG.warn("{} cannot be written: {}", entries.sibling(FILE), e.toString());
        }
      }
    }
  }

  /** Loads the keys from the file; false if there is no file that belongs to the entries. */
  private synchronized boolean open() {
    Optional<SortedKeys> keys =
        data.flatMap(entries -> open(entries.sibling(FILE), entries.id(), this::discard));
    keys.ifPresent(
        all -> {
          sorted = new Sorted(List.of(all), List.of(0), all.upTo());
          isInFile = true;
        });
    return isInFile;
  }

  static Optional<SortedKeys> open(Path path, long dataId, Runnable onDamage) {
    try {
      long length = Files.size(path);
      ByteBuffer head = MappedFile.header(path, SortedKeys.Header.BYTES);
      if (SortedKeys.Header.isValid(head, length)) {
        MappedFile file = new MappedFile(path, 0, (int) length, crc -> true, onDamage);
        return Optional.of(new SortedKeys(file::bytes, SortedKeys.Header.of(head), file::damaged))
            .filter(keys -> keys.dataId() == dataId);
      }
    } catch (IOException e) {
      LOG.debug("{} is not used: {}", path, e.toString());
    }
    return Optional.empty();
  }

  private synchronized void discard() {
    isInFile = false;
    sorted = Sorted.NONE;
    Path path = data.orElseThrow().sibling(FILE);
    LOG.warn("{} is damaged and will be rebuilt", path);
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      LOG.warn("{} cannot be deleted: {}", path, e.toString());
    }
  }

  boolean isSorting() {
    return isSorting.get();
  }

  /** Whether enough keys are sorted for a search. If not, sorting is in progress. */
  boolean isReady(Supplier<LogScan> log, long upTo) {
    if (data.isPresent() && !isInFile && !isSorting.get()) {
      open();
    }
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
      rest = SortedKeys.of(SortedKeys.encode(0, upTo, merged(List.of(rest.all(), added))));
      tail = new Tail(now.upTo(), rest);
    }
    return Stream.concat(now.runs().stream(), Stream.of(rest)).toList();
  }

  private synchronized void updateMemoryUsage() {
    long all = sorted.runs().stream().mapToLong(SortedKeys::length).sum();
    long bytes = isClosed || data.isPresent() ? 0 : Math.max(0, all - SHORT_KEY * sorted.upTo());
    memory.accept(bytes - accountedBytes);
    accountedBytes = bytes;
  }

  /** Stops sorting and memory accounting, and prevents further file writes. */
  synchronized void close() {
    isClosed = true;
    updateMemoryUsage();
  }
}
