package dev.ringo.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ringo.storage.log.WatchPosition;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TableCursorTest {

  @ParameterizedTest
  @ValueSource(strings = {"start", "1", "17.4~90.102.9", "17.4~90@12"})
  void aCursorRoundTrips(String text) {
    assertThat(TableCursor.parse(text)).map(TableCursor::toString).contains(text);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "0",
        "1.",
        "1..2",
        "5~3",
        "-1",
        "x",
        "1,2",
        "9999999999999999999",
        "start@1",
        "@1",
        "1@0",
        "1@1@1"
      })
  void invalidTextIsRejected(String text) {
    assertThat(TableCursor.parse(text)).isEmpty();
  }

  @Test
  void aCursorMovesInOnePartition() {
    TableCursor cursor = new TableCursor(List.of(WatchPosition.START, WatchPosition.after(4)), 0);
    TableCursor moved = cursor.with(0, WatchPosition.after(7)).with(1, new WatchPosition(2, 6));
    assertThat(moved).hasToString("8.2~6").isEqualTo(TableCursor.parse("8.2~6").orElseThrow());
    assertThat(cursor).hasToString("1.5");
  }
}
