package dev.ringo.model;

import dev.ringo.storage.log.WatchPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The progress of a watch: a position in each partition. As text it is {@code start}, or a number
 * for each partition such as {@code 17.4.102.9}, with a second one while existing entries are
 * reported, as in {@code 17.4~90.102.9}. {@code @2} at the end means that two tables with the same
 * name were deleted before the one that is watched.
 */
public final class TableCursor {

  public static final TableCursor START = new TableCursor(List.of(), 0);

  private static final String START_TEXT = "start";
  private static final Pattern POSITION = Pattern.compile("(\\d{1,18})(?:~(\\d{1,18}))?");
  private static final Pattern TEXT = Pattern.compile("(.*?)(?:@([1-9]\\d{0,8}))?");

  private final List<WatchPosition> positions;
  private final int deletions;

  /**
   * Creates a cursor.
   *
   * @param positions one in each partition; none for the start
   * @param deletions the number of tables with the same name that were deleted before this one
   */
  public TableCursor(List<WatchPosition> positions, int deletions) {
    this.positions = List.copyOf(positions);
    this.deletions = deletions;
  }

  /** Returns a cursor with a new position for one partition. */
  public TableCursor with(int partition, WatchPosition position) {
    List<WatchPosition> moved = new ArrayList<>(positions);
    moved.set(partition, position);
    return new TableCursor(moved, deletions);
  }

  public List<WatchPosition> positions() {
    return positions;
  }

  /** Returns the number of partitions; 0 for the start of any table. */
  public int partitions() {
    return positions.size();
  }

  /** Returns the number of tables with the same name that were deleted before the watched one. */
  public int deletions() {
    return deletions;
  }

  /** Parses the result of {@link #toString}; empty if the text is not valid. */
  public static Optional<TableCursor> parse(String text) {
    if (text.equals(START_TEXT)) {
      return Optional.of(START);
    }
    List<WatchPosition> positions = new ArrayList<>();
    Matcher cursorMatcher = TEXT.matcher(text);
    if (!cursorMatcher.matches()) {
      return Optional.empty();
    }
    for (String part : cursorMatcher.group(1).split("\\.", TableOptions.MAX_PARTITIONS + 1)) {
      Matcher matcher = POSITION.matcher(part);
      if (!matcher.matches()) {
        return Optional.empty();
      }
      long next = Long.parseLong(matcher.group(1));
      long known = matcher.group(2) == null ? next - 1 : Long.parseLong(matcher.group(2));
      if (next < 1 || known < next - 1) {
        return Optional.empty();
      }
      positions.add(new WatchPosition(next, known));
    }
    return positions.size() > TableOptions.MAX_PARTITIONS
        ? Optional.empty()
        : Optional.of(
            new TableCursor(
                positions,
                cursorMatcher.group(2) == null ? 0 : Integer.parseInt(cursorMatcher.group(2))));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof TableCursor cursor
        && positions.equals(cursor.positions)
        && deletions == cursor.deletions;
  }

  @Override
  public int hashCode() {
    return positions.hashCode();
  }

  @Override
  public String toString() {
    List<String> texts =
        positions.stream()
            .map(at -> at.known() < at.next() ? "" + at.next() : at.next() + "~" + at.known())
            .toList();
    return texts.isEmpty()
        ? START_TEXT
        : String.join(".", texts) + (deletions == 0 ? "" : "@" + deletions);
  }
}
