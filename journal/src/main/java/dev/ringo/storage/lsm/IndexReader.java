package dev.ringo.storage.lsm;

import dev.ringo.format.DamagedEntryException;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;

/**
 * Searches one domain in a snapshot of an index. A reader pins no file, since a purge must be able
 * to delete it. If a segment is gone, the search continues from its position in the current
 * snapshot. Iterators are lazy, block on disk reads, and throw {@link DamagedEntryException} rather
 * than omit a result. Thread-safe, but its iterators are not.
 */
public final class IndexReader {
  /** Limits how often the search for one result moves to a newer snapshot. */
  private static final int MAX_RETRIES = 16;

  /** A listing reports its current segment each time it has skipped this many records in a row. */
  private static final int SKIPS_PER_REPORT = 1024;

  /** The sources that a reader speaks for. */
  public interface Scope {
    boolean includes(Posting posting);

    /** Whether each source in the scope satisfies a test of its id. */
    boolean allSources(IntPredicate test);
  }

  /** Everything in the files, including the records of removed sources. */
  public static final Scope EVERYTHING =
      new Scope() {
        @Override
        public boolean includes(Posting posting) {
          return true;
        }

        @Override
        public boolean allSources(IntPredicate test) {
          return true;
        }
      };

  private final LsmIndex index;
  private final LsmIndex.Snapshot snapshot;
  private final long domain;
  private final Scope scope;

  IndexReader(LsmIndex index, long domain, Scope scope) {
    this.index = index;
    this.snapshot = index.snapshot();
    this.domain = domain;
    this.scope = scope;
  }

  /** Returns a key's postings in log order, from a chunk and an index in it on. */
  public Iterator<Posting> find(byte[] key, long fromChunk, long fromIndex) {
    IndexRecord prefix = IndexRecord.prefix(domain, key);
    return new Postings(prefix, prefix.copy().append(fromChunk).append(fromIndex), true);
  }

  /** Returns a key's postings in reverse log order, in the chunks up to {@code lastChunk}. */
  public Iterator<Posting> findNewestFirst(byte[] key, long lastChunk) {
    IndexRecord prefix = IndexRecord.prefix(domain, key);
    long end = lastChunk == Long.MAX_VALUE ? lastChunk : lastChunk + 1;
    return new Postings(prefix, prefix.copy().append(end), false);
  }

  /** Returns the distinct keys of the accepted chunks in unsigned byte order, from a key on. */
  public Iterator<byte[]> keys(byte[] from, LongPredicate isChunkAccepted) {
    return keys(from, isChunkAccepted, (record, posting) -> false);
  }

  /**
   * Like {@link #keys(byte[], LongPredicate)}, but omits the keys with a prefix that have only
   * tombstones. Those with other prefixes are returned, so that the caller can stop there.
   */
  public Iterator<byte[]> listedKeys(byte[] prefix, byte[] from, LongPredicate isChunkAccepted) {
    IndexRecord start = IndexRecord.keysStartingWith(domain, prefix);
    return keys(
        from,
        isChunkAccepted,
        (record, posting) -> posting.isTombstone() && record.startsWith(start));
  }

  private Iterator<byte[]> keys(
      byte[] from, LongPredicate isChunkAccepted, BiPredicate<IndexRecord, Posting> isOmitted) {
    return new Search<>(IndexRecord.prefix(domain, from), true) {
      @Override
      Optional<byte[]> advance(MergingCursor cursor, boolean isAtLastResult) {
        cursor.skipTo(bound);
        for (long skips = 1; cursor.isValid() && cursor.record().domain() == domain; skips++) {
          if (skips % SKIPS_PER_REPORT == 0) {
            index.onSkipped(cursor.segment());
          }
          Posting posting = cursor.record().posting();
          if (!isChunkAccepted.test(posting.chunk())) {
            bound = IndexRecord.prefix(domain, cursor.record().key()).append(posting.chunk() + 1);
            cursor.skipTo(bound);
          } else if (scope.includes(posting) && !isOmitted.test(cursor.record(), posting)) {
            byte[] key = cursor.record().key();
            bound = IndexRecord.after(domain, key);
            return Optional.of(key);
          } else {
            cursor.next();
          }
        }
        return Optional.empty();
      }
    };
  }

  private final class Postings extends Search<Posting> {
    private final IndexRecord prefix;

    Postings(IndexRecord prefix, IndexRecord bound, boolean isAscending) {
      super(bound, isAscending);
      this.prefix = prefix;
    }

    @Override
    Optional<Posting> advance(MergingCursor cursor, boolean isAtLastResult) {
      if (isAtLastResult) {
        cursor.next();
      }
      for (; cursor.isValid() && cursor.record().startsWith(prefix); cursor.next()) {
        Posting posting = cursor.record().posting();
        if (scope.includes(posting)) {
          bound = isAscending ? cursor.record().copy().append(0) : cursor.record().copy();
          return Optional.of(posting);
        }
      }
      return Optional.empty();
    }
  }

  private abstract class Search<T> implements Iterator<T> {
    final boolean isAscending;

    /** Separates the results so far from the remaining ones. */
    IndexRecord bound;

    private LsmIndex.Snapshot current = snapshot;

    /** Null before the first result and after a failure. */
    private MergingCursor position;

    private Optional<T> next = Optional.empty();
    private boolean isFinished;

    Search(IndexRecord bound, boolean isAscending) {
      this.bound = bound;
      this.isAscending = isAscending;
    }

    /** Finds the next result, and moves the bound past it. */
    abstract Optional<T> advance(MergingCursor cursor, boolean isAtLastResult);

    @Override
    public boolean hasNext() {
      for (int retries = 0; next.isEmpty() && !isFinished; retries++) {
        try {
          boolean isAtLastResult = position != null;
          if (!isAtLastResult) {
            position = index.search(current, bound, isAscending);
          }
          next = advance(position, isAtLastResult);
          isFinished = next.isEmpty();
        } catch (SegmentFiles.UnreadableException e) {
          position = null;
          recover(e, retries);
        }
      }
      return !isFinished;
    }

    private void recover(SegmentFiles.UnreadableException failure, int retries) {
      if (!failure.segment.isRetired) {
        index.suspect(failure.segment);
        throw new DamagedEntryException(0, failure.getMessage());
      }
      LsmIndex.Snapshot newer = index.snapshot();
      if (retries == MAX_RETRIES || !scope.allSources(newer.sources()::get)) {
        throw new DamagedEntryException(0, "the key index changed during the search");
      }
      current = newer;
    }

    @Override
    public T next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      T result = next.orElseThrow();
      next = Optional.empty();
      return result;
    }
  }
}
