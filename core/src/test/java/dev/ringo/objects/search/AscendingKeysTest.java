package dev.ringo.objects.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AscendingKeysTest {

  private int seeks;

  /** Each letter is a key, and each digit its count. */
  @ParameterizedTest
  @CsvSource({
    "az, bcd, 000, 1",
    "abbc, abcd, 1210, 1",
    "aaab, ab, 21, 1",
    "abcde, ace, 111, 1",
    "aé, bzé, 001, 1"
  })
  void nearbyKeysShareASeek(String indexed, String keys, String counts, int expectedSeeks) {
    EntrySummary summary = new EntrySummary(EntrySummary.Role.UNKNOWN, 0, 0, 0);
    AscendingKeys index =
        new AscendingKeys(
            from -> {
              seeks++;
              return indexed
                  .chars()
                  .filter(key -> key >= Byte.toUnsignedInt(from[0]))
                  .mapToObj(key -> new IndexedEntry(new byte[] {(byte) key}, 1, summary, 0))
                  .iterator();
            });

    StringBuilder found = new StringBuilder();
    keys.chars().forEach(key -> found.append(index.count(new byte[] {(byte) key}, 2)));

    assertThat(found).hasToString(counts);
    assertThat(seeks).isEqualTo(expectedSeeks);
  }

  @ParameterizedTest
  @CsvSource({"20, 1, 2000", "1000, 100, 400"})
  void distantKeysAreSoughtWithoutManySteps(int distance, int expectedSeeks, int maxRecords) {
    EntrySummary summary = new EntrySummary(EntrySummary.Role.UNKNOWN, 0, 0, 0);
    AtomicInteger records = new AtomicInteger();
    AscendingKeys index =
        new AscendingKeys(
            from -> {
              seeks++;
              return IntStream.iterate(ByteBuffer.wrap(from).getInt(), key -> key + 1)
                  .peek(key -> records.incrementAndGet())
                  .mapToObj(key -> new IndexedEntry(keyOf(key), 1, summary, 0))
                  .iterator();
            });
    for (int i = 0; i < 100; i++) {
      assertThat(index.count(keyOf(i * distance), 2)).isOne();
    }
    assertThat(seeks).isEqualTo(expectedSeeks);
    assertThat(records).hasValueLessThan(maxRecords);
  }

  private static byte[] keyOf(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }
}
