package dev.ringo.replica.index;

import dev.ringo.objects.search.IndexSearch;
import dev.ringo.objects.search.IndexedEntry;
import dev.ringo.objects.search.KeySearch;
import dev.ringo.objects.search.Positions;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.storage.lsm.IndexReader;
import dev.ringo.storage.lsm.Posting;
import java.util.BitSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.LongPredicate;

/** The key index as of one coverage. It holds no resources. */
public record IndexView(IndexCoverage.Snapshot coverage, Optional<IndexReader> reader)
    implements SealedKeyIndex.View {
  public static final IndexView EMPTY =
      new IndexView(IndexCoverage.Snapshot.EMPTY, Optional.empty());

  @Override
  public long version() {
    return coverage.version;
  }

  @Override
  public BitSet chunks() {
    return coverage.chunks;
  }

  @Override
  public BitSet chunksWithUnindexedEntries() {
    return coverage.withUnindexedEntries;
  }

  @Override
  public Iterator<SealedKeyIndex.Hit> find(byte[] key, long fromChunk, long fromIndex) {
    return hits(search(index -> index.find(key, fromChunk, fromIndex)));
  }

  @Override
  public Iterator<SealedKeyIndex.Hit> findNewestFirst(byte[] key, long lastChunk) {
    return hits(search(index -> index.findNewestFirst(key, lastChunk)));
  }

  @Override
  public Iterator<byte[]> keys(byte[] from, LongPredicate isChunkAccepted) {
    LongPredicate isCovered = chunk -> coverage.chunks.get((int) chunk);
    return search(index -> index.keys(from, isCovered.and(isChunkAccepted)));
  }

  @Override
  public IndexSearch.Index search(
      LongPredicate isChunkAccepted, BiPredicate<ChunkInfo, IndexedEntry> isErased) {
    LongPredicate isSearched = isChunkAccepted.and(chunk -> coverage.chunks.get((int) chunk));
    return new IndexSearch.Index() {
      @Override
      public Iterator<IndexedEntry> from(byte[] key, long position) {
        return search(index -> index.records(key, position, isSearched));
      }

      @Override
      public Iterator<IndexedEntry> forListing(byte[] key, long position) {
        return search(index -> index.forListing(key, position, isSearched));
      }

      @Override
      public Iterator<IndexedEntry> ofKey(byte[] key, long position, KeySearch.Order order) {
        return map(
            search(index -> index.find(key, position, order)), posting -> posting.toEntry(key));
      }

      @Override
      public boolean isErased(IndexedEntry entry) {
        return isErased.test(coverage.info(Positions.chunkOf(entry.position())), entry);
      }

      @Override
      public Optional<byte[]> readHead(IndexedEntry entry) {
        return coverage.replica(Positions.chunkOf(entry.position())).readHead(entry);
      }
    };
  }

  private <T> Iterator<T> search(Function<IndexReader, Iterator<T>> search) {
    return reader.map(search).orElse(Collections.emptyIterator());
  }

  private static Iterator<SealedKeyIndex.Hit> hits(Iterator<Posting> postings) {
    return map(
        postings, it -> new SealedKeyIndex.Hit(it.chunk(), it.index(), it.offset(), it.length()));
  }

  private static <T> Iterator<T> map(Iterator<Posting> postings, Function<Posting, T> convert) {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return postings.hasNext();
      }

      @Override
      public T next() {
        return convert.apply(postings.next());
      }
    };
  }

  @Override
  public Optional<byte[]> read(byte[] key, SealedKeyIndex.Hit hit) {
    return coverage.replica(hit.chunk()).read(key, hit.index(), hit.offset(), hit.length());
  }

  @Override
  public void close() {}
}
