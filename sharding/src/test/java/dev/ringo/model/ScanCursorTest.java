package dev.ringo.model;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ScanCursorTest {

  @Property
  void aCursorRoundTrips(
      @ForAll @LongRange(min = 0, max = 999_999_999) long chunk,
      @ForAll @LongRange(min = 1, max = 999_999_999) long index,
      @ForAll int tag) {
    ScanCursor cursor = new ScanCursor(chunk, index, tag);
    assertThat(ScanCursor.parse(cursor.toString())).contains(cursor);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "0", "0:0", ":1", "0:", "-1:1", "0:1 ", "0:1:2", "0:1234567890123456", "a:b"})
  void invalidTextIsRejected(String text) {
    assertThat(ScanCursor.parse(text)).isEmpty();
  }
}
