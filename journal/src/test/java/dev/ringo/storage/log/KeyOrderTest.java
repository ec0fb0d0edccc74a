package dev.ringo.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.journal.EntryFile;
import dev.ringo.journal.OpenFiles;
import dev.ringo.objects.search.EntryFilter;
import dev.ringo.objects.search.IndexSearch;
import dev.ringo.objects.search.KeySearch;
import dev.ringo.objects.search.Match;
import dev.ringo.objects.search.Positions;
import dev.ringo.replication.Batch;
import dev.ringo.replication.Epoch;
import dev.ringo.storage.index.IndexFile;
import dev.ringo.storage.index.IndexWriter;
import dev.ringo.storage.index.LogIndex;
import dev.ringo.storage.index.OpenIndex;
import dev.ringo.storage.log.StoredLog.Found;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The sorted keys of a log in a real file, compared with a sorted set. */
final class KeyOrderTest {

  private static final byte[] NOTHING = {};
  private static final int RUN = 3;

  /** The data file of a replica, as a journal writes it, and its index. */
  private static final class Log {
    private final Path directory = Files.createTempDirectory("keys");
    private final Path data = directory.resolve("data");
    private final NavigableSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    private final EntryFile file = new EntryFile(data, new OpenFiles(10));
    private final OpenIndex index = new OpenIndex();
    private KeyOrder order = KeyOrder.create(RUN, bytes -> {});
    private Optional<IndexFile> sealed = Optional.empty();

    Log() throws IOException {
      byte[] id = ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putLong(7).array();
      Files.write(data, Frame.encode(new EntryId(0), Frame.FILE | Frame.SKIP, NOTHING, id));
    }

    void put(byte[] key) throws IOException {
      if (sealed.isEmpty()) {
        byte[] entry = Frame.encode(new EntryId(1L << 32), 0, key, new byte[key.length % 3]);
        index.add(Files.size(data), true, Frame.crcOf(key), 1, false);
        Files.write(data, entry, StandardOpenOption.APPEND);
        keys.add(key);
      }
    }

    LogScan scan() {
      return new LogScan(new FileEntries(file), index, new Damage(), 100);
    }

    void sort() {
      order.sort(this::scan, index.size());
    }

    void seal() throws IOException {
      Path path = directory.resolve(IndexFile.NAME);
      Files.write(path, IndexWriter.encode(7, index, order.sortAll(scan(), index.size())));
      sealed = Optional.of(IndexFile.open(path, 7, () -> {}).orElseThrow());
    }

    /** Restarts the replica. An open log's keys are sorted again; a sealed one's are in a file. */
    void restart() {
      order.close();
      order = KeyOrder.create(RUN, bytes -> {});
    }

    Found find(byte[] prefix, byte[] after, int max) {
      Awaitility.await()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(1))
          .until(() -> order.isReady(this::scan, index.size()));
      Selection wanted = Selection.keys(prefix, after);
      return wanted.answer(
          new LogKeyIndex(
              sealed
                  .flatMap(IndexFile::sortedKeys)
                  .map(List::of)
                  .orElseGet(() -> order.runs(scan(), index.size())),
              scan(),
              0,
              index.size(),
              any -> false),
          max,
          Integer.MAX_VALUE);
    }

    /** Returns all keys with a prefix, read page by page. */
    List<byte[]> all(byte[] prefix, int page) {
      List<byte[]> found = new ArrayList<>();
      boolean hasMore = true;
      while (hasMore) {
        Found some = find(prefix, found.isEmpty() ? NOTHING : found.get(found.size() - 1), page);
        some.frames().forEach(frame -> found.add(Frame.at(frame, 0).key()));
        hasMore = some.next() > 0;
      }
      return found;
    }

    void check(byte[] prefix, int page) {
      List<byte[]> expected =
          keys.stream()
              .filter(key -> Arrays.equals(Arrays.copyOf(key, prefix.length), prefix))
              .filter(key -> key.length >= prefix.length)
              .toList();
      assertThat(all(prefix, page)).containsExactlyElementsOf(expected);
    }

    void delete() throws IOException {
      order.close();
      file.close();
      Files.deleteIfExists(directory.resolve(IndexFile.NAME));
      Files.delete(data);
      Files.delete(directory);
    }
  }

  /** Returns keys of few different bytes, one of which is negative as a {@code byte}. */
  @Provide
  Arbitrary<byte[]> keys() {
    Arbitrary<Byte> bytes = Arbitraries.of((byte) 0, (byte) 'a', (byte) 'b', (byte) 0xff);
    return bytes.array(byte[].class).ofMinSize(1).ofMaxSize(6);
  }

  @Property(tries = 100)
  void pagesHaveEachKeyOnceInOrderWhateverHappenedToTheLog(
      @ForAll @Size(max = 120) List<@net.jqwik.api.From("keys") byte[]> keys,
      @ForAll @Size(max = 8) List<@IntRange(max = 119) Integer> restarts,
      @ForAll @IntRange(max = 119) int seal,
      @ForAll @IntRange(min = 1, max = 20) int page)
      throws IOException {
    Log log = new Log();
    for (int i = 0; i < keys.size(); i++) {
      log.put(keys.get(i));
      log.sort();
      if (i == seal) {
        log.seal();
      }
      if (restarts.contains(i)) {
        log.restart();
        log.check(Arrays.copyOf(keys.get(i), i % 3), page);
      }
    }
    log.check(NOTHING, page);
    for (byte[] key : keys.subList(0, Math.min(5, keys.size()))) {
      log.check(Arrays.copyOf(key, 1), page);
      log.check(key, page);
    }
    log.delete();
  }

  @Test
  void theFileOfASealedLogServesListingsAndGetsUnlessItIsDamaged() throws IOException {
    Log log = new Log();
    for (int i = 0; i < 3_000; i++) {
      log.put(
          ("user/" + i * 7 % 2_000 + "/" + "x".repeat(i % 50)).getBytes(StandardCharsets.UTF_8));
    }
    log.seal();
    Path file = log.directory.resolve(IndexFile.NAME);

    byte[] whole = Files.readAllBytes(file);
    for (byte[] key : log.keys) {
      assertThat(slots(log.sealed.orElseThrow().walk(key, 100, 2_900)))
          .isEqualTo(slots(log.index.walk(key, 100, 2_900)));
    }
    log.restart();
    log.check("user/19".getBytes(StandardCharsets.UTF_8), 7);
    log.restart();
    try (RandomAccessFile changed = new RandomAccessFile(file.toFile(), "rw")) {
      changed.seek(whole.length / 2);
      changed.write(whole[whole.length / 2] ^ 1);
    }

    assertThatThrownBy(() -> log.all(NOTHING, 100)).isInstanceOf(DamagedEntryException.class);
    log.delete();
  }

  private static int[] slots(IntSupplier walk) {
    return IntStream.generate(walk).takeWhile(slot -> slot != LogIndex.NONE).toArray();
  }

  @Test
  void aGetFindsAnEntryWhoseKeyWasDamagedAtTheSeal() throws IOException {
    Log log = new Log();
    byte[] key = {1};
    log.put(key);
    log.put(key);
    log.put(key);
    byte[] data = Files.readAllBytes(log.data);
    data[(int) log.index.offset(1) + Frame.BODY_OFFSET] ^= 4;
    Files.write(log.data, data);
    log.seal();

    IndexFile file = log.sealed.orElseThrow();
    assertThat(slots(file.walk(key, 0, 2))).containsExactly(0, 1, 2);
    assertThat(slots(file.walk(key, 2, 2))).containsExactly(2);
    assertThat(slots(file.walk(new byte[] {2}, 0, 2))).isEmpty();
    log.delete();
  }

  @Test
  void aDamagedKeyFailsOnlyListingsAndItsOwnSearchesUntilItIsRepaired() {
    StoredLog log = new StoredLog(new MemoryEntries(), true, bytes -> {});
    byte[] damaged = Frame.encode(new EntryId(1L << 32), 0, new byte[] {1}, NOTHING);
    byte[] intact = Frame.encode(new EntryId(2L << 32), 0, new byte[] {2}, NOTHING);
    log.add(new Batch(new Epoch(1, 1), 1, 1, Batch.Kind.DATA, damaged), 0);
    log.add(new Batch(new Epoch(1, 1), 2, 1, Batch.Kind.DATA, intact), 0);
    Selection all = Selection.keys(NOTHING, NOTHING);

    damaged[Frame.BODY_OFFSET] ^= 4;
    assertThat(search(log, (byte) 2)).hasSize(1);
    assertThatThrownBy(() -> search(log, (byte) 1)).isInstanceOf(DamagedEntryException.class);
    assertThatThrownBy(() -> all.answer(log.keyIndex(all, 0, 2, any -> false), 9, 999))
        .isInstanceOf(DamagedEntryException.class);

    damaged[Frame.BODY_OFFSET] ^= 4;
    assertThat(search(log, (byte) 1)).hasSize(1);
    assertThat(all.answer(log.keyIndex(all, 0, 2, any -> false), 9, 999).frames()).hasSize(2);
  }

  private static List<Match> search(StoredLog log, byte... key) {
    List<KeySearch> searches =
        List.of(KeySearch.all(key, EntryFilter.ANY, Positions.ALL, KeySearch.Detail.HEAD));
    return new IndexSearch(log.keyIndex(Selection.of(searches), 0, log.last(), any -> false), 999)
        .run(searches)
        .get(0)
        .list();
  }

  @Test
  void truncationDropsTheKeysOfRemovedEntries() {
    StoredLog log = new StoredLog(new MemoryEntries(), true, bytes -> {});
    for (int i = 1; i <= 3; i++) {
      byte[] entry = Frame.encode(new EntryId(1L << 32), 0, new byte[] {(byte) i}, NOTHING);
      log.add(new Batch(new Epoch(1, 1), i, 1, Batch.Kind.DATA, entry), 0);
    }
    Selection all = Selection.keys(NOTHING, NOTHING);
    assertThat(all.answer(log.keyIndex(all, 0, 3, any -> false), 9, 999).frames()).hasSize(3);
    assertThat(all.answer(log.keyIndex(all, 0, 2, any -> false), 9, 999).frames()).hasSize(2);
    assertThat(all.answer(log.upTo(1).keyIndex(all, 0, 1, any -> false), 9, 999).frames())
        .hasSize(1);
  }
}
