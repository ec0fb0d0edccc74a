package dev.ringo.http.s3.exchange;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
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
   * Parses either format of ISO 8601, or that of RFC 1123, whose zone Go programs call UTC.
   *
   * @throws java.time.format.DateTimeParseException for any other text
   */
  public static Instant parse(String text) {
    if (text.matches("\\d{8}T.*")) {
      return TIMESTAMP.parse(text, Instant::from);
    } else if (text.matches("\\d{4}-.*")) {
      return Instant.parse(text);
    }
    return DateTimeFormatter.RFC_1123_DATE_TIME.parse(
        text.replaceFirst(" UTC?$", " GMT"), Instant::from);
  }
}
