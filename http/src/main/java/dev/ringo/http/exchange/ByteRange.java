package dev.ringo.http.exchange;

import akka.http.javadsl.model.HttpMethods;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The range of a value that a request asks for (RFC 9110, 14.2). {@code to} is exclusive. */
public record ByteRange(long from, long to) {

  private static final int MAX_DIGITS = 18;
  private static final Pattern ONE = Pattern.compile("bytes *= *(\\d*)-(\\d*) *");

  /**
   * Parses the range. Returns empty if the entire value is to be sent, as for a multi-range
   * request.
   */
  public static Optional<ByteRange> of(Call call, String tag, long length) {
    return call.is(HttpMethods.GET) && call.header("If-Range").orElse(tag).equals(tag)
        ? parse(call.header("Range").orElse(""), length)
        : Optional.empty();
  }

  /** Parses a Range header for a value's length. Returns empty unless it is one valid range. */
  public static Optional<ByteRange> parse(String header, long length) {
    Matcher one = ONE.matcher(header);
    if (!one.matches()) {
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
    String significant = digits.replaceFirst("^0+(?=.)", "");
    if (significant.length() > MAX_DIGITS) {
      return Long.MAX_VALUE - 1;
    }
    return digits.isEmpty() ? -1 : Long.parseLong(significant);
  }

  public long length() {
    return to - from;
  }

  /** Returns the Content-Range header for a value's length. */
  public String contentRange(long total) {
    return "bytes " + from + "-" + (to - 1) + "/" + total;
  }

  public boolean isEmpty() {
    return from >= to;
  }
}
