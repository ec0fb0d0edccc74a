package dev.ringo.ring;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The id and host of a node, written as {@code ringo-<32 lower-case hex digits>@<host>}. */
public record NodeName(NodeId id, String host) {

  private static final Pattern PATTERN = Pattern.compile("ringo-(\\p{XDigit}{32})@(.+)");

  /** Parses the string form; throws an {@link IllegalArgumentException} for other text. */
  public static NodeName parse(String text) {
    Matcher matcher = PATTERN.matcher(text);
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a node: expected ringo-<32 hex digits>@<host>");
    }
    return new NodeName(NodeId.parse(matcher.group(1)), matcher.group(2));
  }

  @Override
  public String toString() {
    return "ringo-" + id + "@" + host;
  }
}
