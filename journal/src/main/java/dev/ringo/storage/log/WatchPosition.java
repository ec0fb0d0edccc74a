package dev.ringo.storage.log;

/**
 * The position of a watcher in the log of a table's partition.
 *
 * @param next index of the first entry that the watcher has not received; 0 to receive only changes
 *     from now on
 * @param known index up to which the watcher has missed no deletion of an entry that it received
 */
public record WatchPosition(long next, long known) {

  public static final WatchPosition START = new WatchPosition(1, 0);

  /** The position of a watcher that wants only changes from now on. */
  public static final WatchPosition NOW = new WatchPosition(0, 0);

  /** Returns the position of a watcher that has received all entries up to an index. */
  public static WatchPosition after(long index) {
    return new WatchPosition(index + 1, index);
  }

  /** Returns the index that has to be committed before there are more changes. */
  public long nextChangeIndex() {
    return Math.max(next, known);
  }

  /** Whether there are more changes if the log is committed up to an index. */
  public boolean isBefore(long committed) {
    return committed >= nextChangeIndex();
  }
}
