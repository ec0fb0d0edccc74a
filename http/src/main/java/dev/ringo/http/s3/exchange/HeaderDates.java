package dev.ringo.http.s3.exchange;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.util.Locale;

/** The dates that S3 clients put into headers. */
public final class HeaderDates {

  /** The basic format of ISO 8601, such as {@code 20300101T120000Z}. */
  public static final DateTimeFormatter TIMESTAMP =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
          .withResolverStyle(ResolverStyle.STRICT)
          .withZone(ZoneOffset.UTC);

  private HeaderDates() {}

  /**
   * Parses the {@link #TIMESTAMP} of a year with four digits. The formatter would take a tenth of a
   * signed request's time.
   *
   * @throws DateTimeParseException for any other text
   */
  public static Instant parseTimestamp(String text) {
    try {
      if (text.length() == 16 && text.charAt(8) == 'T' && text.charAt(15) == 'Z') {
        return LocalDateTime.of(
                number(text, 0, 4),
                number(text, 4, 6),
                number(text, 6, 8),
                number(text, 9, 11),
                number(text, 11, 13),
                number(text, 13, 15))
            .toInstant(ZoneOffset.UTC);
      }
    } catch (DateTimeException e) {
      throw new DateTimeParseException(e.getMessage(), text, 0, e);
    }
    throw new DateTimeParseException("not a timestamp", text, 0);
  }

  private static int number(String text, int from, int to) {
    int number = 0;
    for (int i = from; i < to; i++) {
      char digit = text.charAt(i);
      if (digit < '0' || digit > '9') {
        throw new DateTimeException("not a digit");
      }
      number = 10 * number + digit - '0';
    }
    return number;
  }

  /**
   * Parses either format of ISO 8601, or that of RFC 1123, whose zone Go programs call UTC.
   *
   * @throws DateTimeParseException for any other text
   */
  public static Instant parse(String text) {
    if (text.matches("\\d{8}T.*")) {
      return parseTimestamp(text);
    } else if (text.matches("\\d{4}-.*")) {
      return Instant.parse(text);
    }
    return DateTimeFormatter.RFC_1123_DATE_TIME.parse(
        text.replaceFirst(" UTC?$", " GMT"), Instant::from);
  }
}
