package dev.ringo.replica;

import dev.ringo.storage.lsm.IndexReader;
import dev.ringo.storage.lsm.Posting;
import java.util.BitSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongPredicate;

/** The key index as of one coverage. It holds no resources. */
record IndexView(IndexCoverage.Snapshot coverage, Optional<IndexReader> reader)
    implements SealedKeyIndex.View {
  static final IndexView EMPTY = new IndexView(IndexCoverage.Snapshot.EMPTY, Optional.empty());

  @Override
  public long version() {
    return coverage.version;
  }

  @Override
  public BitSet chunks() {
    return coverage.chunks;
  }

  @Override
  public BitSet incompleteChunks() {
    return coverage.incomplete;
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
  public Iterator<byte[]> listedKeys(byte[] prefix, byte[] from, LongPredicate isChunkAccepted) {
    LongPredicate isCovered = chunk -> coverage.chunks.get((int) chunk);
    return search(index -> index.listedKeys(prefix, from, isCovered.and(isChunkAccepted)));
  }

  private <T> Iterator<T> search(Function<IndexReader, Iterator<T>> search) {
    return reader.map(search).orElse(Collections.emptyIterator());
  }

  private static Iterator<SealedKeyIndex.Hit> hits(Iterator<Posting> postings) {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return postings.hasNext();
      }

      @Override
      public SealedKeyIndex.Hit next() {
        Posting next = postings.next();
        return new SealedKeyIndex.Hit(next.chunk(), next.index(), next.offset(), next.length());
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
