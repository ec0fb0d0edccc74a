package dev.ringo.spark;

import java.io.Serializable;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.spark.sql.connector.read.streaming.Offset;

/**
 * A place in a domain, which Spark keeps in its checkpoints.
 *
 * @param chunk from 0
 * @param index of the next entry in the chunk, from 1
 */
record Place(long chunk, long index) implements Comparable<Place>, Serializable {

  private static final Pattern TEXT = Pattern.compile("\"?(\\d{1,9}):([1-9]\\d{0,8})\"?");
  private static final Comparator<Place> ORDER =
      Comparator.comparingLong(Place::chunk).thenComparingLong(Place::index);

  /** Reads {@code 3:17}, also as a string of JSON. */
  static Place parse(String text) {
    Matcher place = TEXT.matcher(text);
    if (!place.matches()) {
      throw new IllegalArgumentException(
          text + " is not a position in a domain: expected a chunk number and an index, such as"
            + " 3:17");
    }
    return new Place(Long.parseLong(place.group(1)), Long.parseLong(place.group(2)));
  }

  @Override
  public int compareTo(Place other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return chunk + ":" + index;
  }

  Offset offset() {
    return new PlaceOffset(this);
  }

  private static final class PlaceOffset extends Offset {

    private final Place place;

    PlaceOffset(Place place) {
      this.place = place;
    }

    @Override
    public String json() {
      return "\"" + place + "\"";
    }
  }
}
