package dev.ringo.storage.log;

/**
 * The place of a watcher in the log of a table's partition.
 *
 * @param next index of the first entry that the watcher has not received; 0 to receive only changes
 *     from now on
 * @param known index up to which the watcher has missed no deletion of an entry that it received
 */
public record TablePlace(long next, long known) {

  public static final TablePlace START = new TablePlace(1, 0);

  /** The place of a watcher that wants only changes from now on. */
  public static final TablePlace NOW = new TablePlace(0, 0);

  /** Returns the place of a watcher that has received all entries up to an index. */
  public static TablePlace behind(long index) {
    return new TablePlace(index + 1, index);
  }

  /** Returns the index that has to be committed before there are more changes. */
  public long nextNews() {
    return Math.max(next, known);
  }

  /** Whether there are more changes if the log is committed up to an index. */
  public boolean isBefore(long committed) {
    return committed >= nextNews();
  }
}
