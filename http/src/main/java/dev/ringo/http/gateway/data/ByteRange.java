package dev.ringo.http.gateway.data;

import akka.http.javadsl.model.HttpMethods;
import dev.ringo.http.exchange.Call;
import java.math.BigInteger;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The range of a value that a request asks for (RFC 9110, 14.2). {@code to} is exclusive. */
record ByteRange(long from, long to) {

  private static final Pattern ONE = Pattern.compile("bytes *= *(\\d*)-(\\d*) *");

  /**
   * Parses the range. Returns empty if the entire value is to be sent, as for a multi-range
   * request.
   */
  static Optional<ByteRange> of(Call call, String tag, long length) {
    Matcher one = ONE.matcher(call.header("Range").orElse(""));
    if (!call.is(HttpMethods.GET)
        || !one.matches()
        || !call.header("If-Range").orElse(tag).equals(tag)) {
      return Optional.empty();
    }
    long first = bound(one.group(1));
    long last = bound(one.group(2));
    if (first < 0) {
      return last < 0
          ? Optional.empty()
          : Optional.of(new ByteRange(Math.max(0, length - last), length));
    } else if (last < 0) {
      return Optional.of(new ByteRange(first, length));
    }
    return first <= last
        ? Optional.of(new ByteRange(first, Math.min(length, last + 1)))
        : Optional.empty();
  }

  /** Parses a bound of any length, saturating beyond the size of any value; -1 if it is omitted. */
  private static long bound(String digits) {
    return digits.isEmpty()
        ? -1
        : new BigInteger(digits).min(BigInteger.valueOf(Long.MAX_VALUE - 1)).longValue();
  }

  boolean isEmpty() {
    return from >= to;
  }
}
