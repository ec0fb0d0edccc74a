package dev.ringo.http.gateway.data;

import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import dev.ringo.format.EntryId;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.EntityTag;
import dev.ringo.http.exchange.ErrorCode;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Optional;

/** Evaluates the conditions of a get, in the order of RFC 9110, section 13.2.2. */
final class Preconditions {

  private Preconditions() {}

  /** Returns the 412 or 304 that replaces the value, if a condition does not hold. */
  static Optional<HttpResponse> check(Call call, String tag, EntryId id) {
    boolean hasChanged =
        call.header("If-Match")
            .map(tags -> !matches(tags, tag))
            .or(() -> second(call, "If-Unmodified-Since").map(since -> id.seconds() > since))
            .orElse(false);
    if (hasChanged) {
      return Optional.of(
          ErrorCode.VERSION_CONFLICT.reply("The condition does not hold for version " + id + "."));
    }
    boolean isKnown =
        call.header("If-None-Match").isPresent()
            ? EntityTag.isKnown(call, tag)
            : second(call, "If-Modified-Since").filter(since -> id.seconds() <= since).isPresent();
    return isKnown
        ? Optional.of(HttpResponse.create().withStatus(StatusCodes.NOT_MODIFIED))
        : Optional.empty();
  }

  private static boolean matches(String tags, String tag) {
    return tags.equals("*")
        || Arrays.stream(tags.split(",", -1)).map(String::strip).anyMatch(tag::equals);
  }

  /** Returns the epoch second in a header. An invalid date counts as missing. */
  private static Optional<Long> second(Call call, String header) {
    try {
      return call.header(header)
          .map(date -> OffsetDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME))
          .map(OffsetDateTime::toEpochSecond);
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
