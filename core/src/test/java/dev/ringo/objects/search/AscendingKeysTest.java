package dev.ringo.objects.search;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AscendingKeysTest {

  private int seeks;

  /** Each letter is a key, and each digit its count. */
  @ParameterizedTest
  @CsvSource({
    "az, bcd, 000, 1",
    "abbc, abcd, 1210, 1",
    "aaab, ab, 21, 2",
    "abcde, ace, 111, 3",
    "aé, bzé, 001, 1"
  })
  void onlySkippedRecordsCostASeek(String indexed, String keys, String counts, int expectedSeeks) {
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
}
