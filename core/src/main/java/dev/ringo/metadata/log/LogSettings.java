package dev.ringo.metadata.log;

import dev.ringo.metadata.image.MetadataImage;
import dev.ringo.metadata.raft.RaftVoter;
import java.time.Duration;

/**
 * The sizes and times of the metadata log. All members use the same ones; only tests change them.
 *
 * @param snapshotInterval the number of entries between Raft's snapshots, and the fewest that are
 *     kept for lagging members
 * @param messageBytes the size of the slices of a snapshot's head, and that at which a list of
 *     records or entries ends
 * @param replaceAfter the absence after which another store takes a voter's place
 */
public record LogSettings(int snapshotInterval, int messageBytes, Duration replaceAfter) {

  public static final LogSettings DEFAULT = new LogSettings(128, 32 * 1024, Duration.ofSeconds(30));

  /** The interval of fetches, and of the retries of requests. */
  static final long HEARTBEAT_MILLIS = 1000;

  /** The silence after which a member counts as absent. */
  static final long SILENCE_MILLIS = RaftVoter.LEADER_TIMEOUT.toMillis();

  /** Whether the entries in a file have outgrown their share of the image. */
  boolean isSnapshotDue(long entryBytes, MetadataImage image) {
    return entryBytes >= 8L * messageBytes && entryBytes >= image.bytes() / 16;
  }
}
