package dev.ringo.format.file;

/**
 * How far a data file is known to have been durable. It is stored apart from the file, so that a
 * lost tail or an older copy can be told from a crash, like the persist records in Alagappan et
 * al., "Protocol-Aware Recovery for Consensus-Based Storage" (FAST 2018).
 *
 * <p>A file that replaces another one gets a slightly higher id. Ids that are far apart are
 * unrelated and prove nothing: the file was created again.
 *
 * @param id of the data file
 * @param end its length in bytes
 */
public record HighWaterMark(long id, long end) {

  private static final long MAX_ID_DISTANCE = 1L << 32;

  /** Returns the id of the file that replaces another one. Ids are odd, so never 0. */
  public static long successorOf(long id) {
    return id + 2;
  }

  /** Whether this is a later state of the same file, or a state of one of its successors. */
  public boolean isAfter(HighWaterMark other) {
    long distance = id - other.id;
    return distance == 0 ? end > other.end : distance > 0 && distance < MAX_ID_DISTANCE;
  }
}
