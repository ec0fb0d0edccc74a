package dev.ringo.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryId;
import dev.ringo.format.Frame;
import dev.ringo.format.IdempotencyKey;
import dev.ringo.format.TimeSpan;
import dev.ringo.replication.Batch;
import dev.ringo.replication.Epoch;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

final class LogScanTest {

  private static final Epoch EPOCH = new Epoch(1, 1);
  private static final int ANY_NUMBER = 1_000;
  private static final int MAX_BYTES = 1_000_000;

  private static byte[] entry(String key, String value) {
    return Frame.encode(new EntryId(7L << 32), 0, bytes(key), bytes(value));
  }

  private static byte[] barrier() {
    return Frame.encode(new EntryId(0), Frame.SKIP | Frame.BARRIER, new byte[0], new byte[9]);
  }

  private static StoredLog logOf(boolean isIndexed, byte[]... entries) {
    StoredLog log = new StoredLog(new MemoryEntries(), isIndexed, bytes -> {});
    long index = 1;
    for (byte[] entry : entries) {
      log.add(new Batch(EPOCH, index++, 1, Batch.Kind.DATA, entry), 0);
    }
    return log;
  }

  private static StoredLog.Found all(StoredLog log, long from, long upTo) {
    return log.find(Selection.ALL, from, upTo, ANY_NUMBER, MAX_BYTES);
  }

  private static String text(byte[] item) {
    if (item.length == 0) {
      return "-";
    }
    Frame frame = Frame.at(item, 0);
    return new String(frame.key(), StandardCharsets.UTF_8)
        + "="
        + new String(frame.value(), StandardCharsets.UTF_8);
  }

  @Test
  void eachIndexHasAnItemAndControlRecordsAreEmpty() {
    StoredLog log = logOf(true, barrier(), entry("a", "1"), barrier(), entry("b", ""));
    assertThat(all(log, 1, 4).frames())
        .extracting(LogScanTest::text)
        .containsExactly("-", "a=1", "-", "b=");
    assertThat(all(log, 1, 4).next()).isZero();
    assertThat(all(log, 2, 3).frames()).extracting(LogScanTest::text).containsExactly("a=1", "-");
    assertThat(all(log, 5, 4).frames()).isEmpty();
    assertThat(all(log, Long.MAX_VALUE, 4).next()).isZero();
  }

  @Test
  void anEntryIsGivenAsItWasPutWithoutItsIdempotencyKey() {
    byte[] metadata = IdempotencyKey.of(bytes("once")).metadataFrame();
    byte[] entry = entry("a", "1");
    byte[] both = new byte[metadata.length + entry.length];
    System.arraycopy(metadata, 0, both, 0, metadata.length);
    System.arraycopy(entry, 0, both, metadata.length, entry.length);
    assertThat(all(logOf(true, both), 1, 1).frames()).containsExactly(entry);
  }

  @Test
  void aReplyThatIsFullSaysWhereToContinue() {
    StoredLog log = logOf(true, entry("a", "1"), entry("b", "2"), entry("c", "3"));
    StoredLog.Found two = log.find(Selection.ALL, 1, 3, 2, MAX_BYTES);
    assertThat(two.frames()).hasSize(2);
    assertThat(two.next()).isEqualTo(3);
    StoredLog.Found one = log.find(Selection.ALL, 1, 3, ANY_NUMBER, entry("a", "1").length);
    assertThat(one.frames()).hasSize(1);
    assertThat(one.next()).isEqualTo(2);
    StoredLog.Found none = log.find(Selection.ALL, 2, 3, ANY_NUMBER, 5);
    assertThat(none.frames()).isEmpty();
    assertThat(none.next()).isEqualTo(2);
  }

  /** A reply skips only a limited number of entries from other times. */
  @Test
  void aReplyCoversABoundedNumberOfIndexes() {
    byte[][] entries = new byte[LogScan.MAX_INDEXES + 20][];
    Arrays.fill(entries, entry("a", ""));
    entries[0] = at(20, "first");
    entries[entries.length - 1] = at(20, "last");
    StoredLog log = logOf(true, entries);
    Selection wanted = Selection.all(new TimeSpan(20, 21));
    StoredLog.Found some = log.find(wanted, 1, entries.length, ANY_NUMBER, MAX_BYTES);
    assertThat(some.frames()).hasSize(LogScan.MAX_INDEXES);
    assertThat(some.next()).isEqualTo(LogScan.MAX_INDEXES + 1L);
    StoredLog.Found rest = log.find(wanted, some.next(), entries.length, ANY_NUMBER, MAX_BYTES);
    assertThat(rest.frames()).hasSize(20);
    assertThat(text(rest.frames().get(19))).isEqualTo("last=");
  }

  private static byte[] at(int second, String key) {
    return Frame.encode(new EntryId((long) second << 32 | 1), 0, bytes(key), new byte[0]);
  }

  /** Compares scans with a plain list. Clocks may step back, and scans select one key or all. */
  @Property(tries = 300)
  void entriesOfATimeAreFoundWhereverTheyAre(
      @ForAll @Size(max = 80) List<@IntRange(min = 1, max = 40) Integer> seconds,
      @ForAll @IntRange(max = 42) int since,
      @ForAll @IntRange(max = 42) int until) {
    byte[][] entries = new byte[seconds.size()][];
    List<String> ofTime = new ArrayList<>();
    for (int i = 0; i < entries.length; i++) {
      int second = seconds.get(i) + i / 4;
      entries[i] = at(second, i % 3 == 0 ? "k" : "other" + i);
      if (second >= since && second < until) {
        ofTime.add(i % 3 == 0 ? "k=" : "other" + i + "=");
      }
    }
    StoredLog log = logOf(true, entries);
    TimeSpan times = new TimeSpan(since, until);
    assertThat(found(log, Selection.all(times), entries.length)).isEqualTo(ofTime);
    assertThat(found(log, Selection.ofKey(bytes("k"), times), entries.length))
        .isEqualTo(ofTime.stream().filter("k="::equals).toList());
  }

  private static List<String> found(StoredLog log, Selection wanted, int entries) {
    List<String> found = new ArrayList<>();
    for (long from = 1; from > 0; ) {
      StoredLog.Found some = log.find(wanted, from, entries, 7, MAX_BYTES);
      some.frames().stream().filter(item -> item.length > 0).forEach(item -> found.add(text(item)));
      from = some.next();
    }
    return found;
  }

  @Test
  void aReplyEndsBeforeADamagedEntryAndFailsAtIt() {
    byte[] damaged = entry("b", "value");
    damaged[damaged.length - 6] ^= 1;
    StoredLog log = logOf(true, entry("a", "1"), damaged, entry("c", "3"));
    assertThat(all(log, 1, 3).frames()).extracting(LogScanTest::text).containsExactly("a=1");
    assertThat(all(log, 1, 3).next()).isEqualTo(2);
    assertThatThrownBy(() -> all(log, 2, 3)).isInstanceOf(DamagedEntryException.class);
    assertThat(log.damage().entries()).containsExactly(2L);
    assertThat(all(log, 3, 3).frames()).extracting(LogScanTest::text).containsExactly("c=3");
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
