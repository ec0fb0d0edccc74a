package dev.ringo.replication;

/**
 * The position of an entry: the epoch that first wrote it, and its index, from 1. The newer of two
 * logs has the higher last position.
 */
public record LogPosition(Epoch epoch, long index) implements Comparable<LogPosition> {

  public static final LogPosition ORIGIN = new LogPosition(Epoch.NONE, 0);

  @Override
  public int compareTo(LogPosition other) {
    int byEpoch = epoch.compareTo(other.epoch);
    return byEpoch != 0 ? byEpoch : Long.compare(index, other.index);
  }

  @Override
  public String toString() {
    return index + "@" + epoch;
  }
}
