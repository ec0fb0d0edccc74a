package dev.ringo.maintenance.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.file.Erasure;
import dev.ringo.objects.search.IndexSearch;
import dev.ringo.objects.search.IndexedEntry;
import dev.ringo.replica.index.SealedKeyIndex;
import dev.ringo.replica.index.SealedKeyIndex.Hit;
import dev.ringo.replication.ChunkInfo;
import dev.ringo.ring.DomainName;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class KeysToEraseTest {

  private static final long CREATION = 7;
  private static final byte[] KEY = {3};
  private static final int INTACT = -1;

  /** A view in which each chunk has its number as its only key. Listing one key may fail. */
  private record View(BitSet chunks, BitSet chunksWithUnindexedEntries, int failingKey)
      implements SealedKeyIndex.View {

    @Override
    public Iterator<byte[]> keys(byte[] from, LongPredicate isChunkAccepted) {
      return chunks.stream()
          .filter(key -> from.length == 0 || key >= from[0])
          .mapToObj(this::list)
          .iterator();
    }

    private byte[] list(int key) {
      if (key == failingKey) {
        throw new DamagedEntryException(0, "on purpose");
      }
      return new byte[] {(byte) key};
    }

    @Override
    public Iterator<Hit> find(byte[] key, long fromChunk, long fromIndex) {
      return List.of(new Hit(key[0], 1, 0, 1)).iterator();
    }

    @Override
    public Iterator<Hit> findNewestFirst(byte[] key, long lastChunk) {
      return find(key, 0, 0);
    }

    @Override
    public IndexSearch.Index search(
        LongPredicate isChunkAccepted, BiPredicate<ChunkInfo, IndexedEntry> isErased) {
      throw new AssertionError("choosing chunks needs no summaries");
    }

    @Override
    public long version() {
      return 1;
    }

    @Override
    public Optional<byte[]> read(byte[] key, Hit hit) {
      throw new AssertionError("choosing chunks reads no entry");
    }

    @Override
    public void close() {}
  }

  private final KeyHints hints = new KeyHints();

  private static BitSet bits(int... numbers) {
    return IntStream.of(numbers).collect(BitSet::new, BitSet::set, BitSet::or);
  }

  private KeysToErase keys() {
    Erasure erasure = new Erasure(DomainName.of("people"), Erasure.hash(CREATION, KEY), 1, 1);
    return new KeysToErase(List.of(erasure), Set.of(CREATION), hints, () -> {});
  }

  @Test
  void aHintSavesListingTheKeys() {
    hints.add(Erasure.hash(CREATION, KEY), KEY);
    View view = new View(bits(1, 2, 3), bits(), 1);
    assertThat(keys().chunksWithoutKeys(() -> view)).isEqualTo(bits(1, 2));
  }

  @Test
  void aChunkWithTruncatedEntriesIsNotRuledOut() {
    View view = new View(bits(1, 2, 3, 4), bits(2), INTACT);
    assertThat(keys().chunksWithoutKeys(() -> view)).isEqualTo(bits(1, 4));
  }

  @Test
  void aResumedSearchRulesOutOnlyChunksThatAllViewsCovered() {
    Iterator<View> views =
        List.of(new View(bits(1, 2, 3, 4), bits(), 2), new View(bits(0, 1, 2, 3), bits(), 0))
            .iterator();
    assertThat(keys().chunksWithoutKeys(views::next)).isEqualTo(bits(1, 2));
  }

  @Test
  void aDamagedIndexRulesOutNothing() {
    View view = new View(bits(1, 2, 3), bits(), 2);
    assertThat(keys().chunksWithoutKeys(() -> view)).isEqualTo(bits());
  }
}
