package dev.ringo.http.s3.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HeaderDatesTest {
  @Test
  void aTimestampIsParsedAsItIsFormatted() {
    Instant time = Instant.parse("2028-02-29T23:58:07Z");

    assertThat(HeaderDates.parseTimestamp(HeaderDates.TIMESTAMP.format(time))).isEqualTo(time);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "20270229T000000Z",
        "20270101T240000Z",
        "2027-101T000000Z",
        "20270101 000000Z",
        "20270101T000000"
      })
  void anInvalidTimestampIsRefused(String text) {
    assertThatThrownBy(() -> HeaderDates.parseTimestamp(text))
        .isInstanceOf(DateTimeParseException.class);
  }
}
