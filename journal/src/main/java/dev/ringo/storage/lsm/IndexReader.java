package dev.ringo.storage.lsm;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.objects.search.IndexedEntry;
import dev.ringo.objects.search.KeySearch;
import dev.ringo.objects.search.Positions;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;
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
    return new Scan<>(IndexRecord.prefix(domain, from), isChunkAccepted) {
      @Override
      byte[] take(IndexRecord record, Posting posting) {
        byte[] key = record.key();
        bound = IndexRecord.after(domain, key);
        return key;
      }
    };
  }

  /**
   * Returns the records of the accepted chunks from a position of a key on, including later keys.
   */
  public Iterator<IndexedEntry> records(byte[] key, long position, LongPredicate isChunkAccepted) {
    return new Scan<>(boundAt(key, position, 0), isChunkAccepted) {
      @Override
      void resume(MergingCursor cursor) {
        cursor.next();
      }

      @Override
      IndexedEntry take(IndexRecord record, Posting posting) {
        bound.setAfter(record);
        return posting.toEntry(record.key());
      }
    };
  }

  /** Like {@link #records}, but omits most records that follow no listable one of their key. */
  public Iterator<IndexedEntry> forListing(
      byte[] key, long position, LongPredicate isChunkAccepted) {
    return new Scan<>(boundAt(key, position, 0), isChunkAccepted) {
      /** The key of the last result, if it has had a listable record; otherwise null. */
      private byte[] listableKey;

      @Override
      void resume(MergingCursor cursor) {
        cursor.next();
        if (listableKey == null) {
          cursor.skipToListable();
        }
      }

      @Override
      IndexedEntry take(IndexRecord record, Posting posting) {
        byte[] taken = record.key();
        listableKey =
            posting.summary().isListable() || Arrays.equals(taken, listableKey) ? taken : null;
        bound.setAfter(record);
        return posting.toEntry(taken);
      }
    };
  }

  /** Returns a key's postings from a position on, in either direction. */
  public Iterator<Posting> find(byte[] key, long position, KeySearch.Order order) {
    boolean isAscending = order == KeySearch.Order.OLDEST_FIRST;
    return new Postings(
        IndexRecord.prefix(domain, key), boundAt(key, position, isAscending ? 0 : 1), isAscending);
  }

  private IndexRecord boundAt(byte[] key, long position, int indexesLater) {
    return IndexRecord.prefix(domain, key)
        .append(Positions.chunkOf(position))
        .append(Positions.indexOf(position) + indexesLater);
  }

  /** An ascending search across keys. */
  private abstract class Scan<T> extends Search<T> {
    private final LongPredicate isChunkAccepted;

    Scan(IndexRecord bound, LongPredicate isChunkAccepted) {
      super(bound, true);
      this.isChunkAccepted = isChunkAccepted;
    }

    /** Moves a cursor from the last result to the bound. */
    void resume(MergingCursor cursor) {
      cursor.skipTo(bound);
    }

    /** Returns the result for a record, and moves the bound past it. */
    abstract T take(IndexRecord record, Posting posting);

    @Override
    Optional<T> advance(MergingCursor cursor, boolean isAtLastResult) {
      if (isAtLastResult) {
        resume(cursor);
      }
      for (long skips = 1; cursor.isValid() && cursor.record().domain() == domain; skips++) {
        if (skips % SKIPS_PER_REPORT == 0) {
          index.onSkipped(cursor.segment());
        }
        Posting posting = cursor.record().posting();
        if (!isChunkAccepted.test(posting.chunk())) {
          bound = IndexRecord.prefix(domain, cursor.record().key()).append(posting.chunk() + 1);
          cursor.skipTo(bound);
        } else if (scope.includes(posting)) {
          return Optional.of(take(cursor.record(), posting));
        } else {
          cursor.next();
        }
      }
      return Optional.empty();
    }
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
