package dev.ringo.spark;

import java.io.Serializable;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.spark.sql.connector.read.streaming.Offset;

/**
 * A position in a domain, which Spark keeps in its checkpoints.
 *
 * @param chunk from 0
 * @param index of the next entry in the chunk, from 1
 * @param tag the rest of a gateway's cursor, with its colon, by which the gateway detects lost
 *     entries. May be empty. The order ignores it
 */
record Position(long chunk, long index, String tag) implements Comparable<Position>, Serializable {

  private static final Pattern TEXT =
      Pattern.compile("\"?(\\d{1,9}):([1-9]\\d{0,14})((?::[0-9a-f]{8})?)\"?");
  private static final Comparator<Position> ORDER =
      Comparator.comparingLong(Position::chunk).thenComparingLong(Position::index);

  Position(long chunk, long index) {
    this(chunk, index, "");
  }

  /** Parses a position such as {@code 3:17}, optionally quoted as a JSON string. */
  static Position parse(String text) {
    Matcher position = TEXT.matcher(text);
    if (!position.matches()) {
      throw new IllegalArgumentException(
          text
              + " is not a position in a domain: expected a chunk number and an index, such as"
              + " 3:17");
    }
    return new Position(
        Long.parseLong(position.group(1)), Long.parseLong(position.group(2)), position.group(3));
  }

  @Override
  public int compareTo(Position other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return chunk + ":" + index + tag;
  }

  Offset offset() {
    return new PositionOffset(this);
  }

  private static final class PositionOffset extends Offset {

    private final Position position;

    PositionOffset(Position position) {
      this.position = position;
    }

    @Override
    public String json() {
      return "\"" + position + "\"";
    }
  }
}
