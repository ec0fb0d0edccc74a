package dev.ringo.replica.host;

import com.typesafe.config.Config;
import dev.ringo.replica.store.PublishedReplica;
import dev.ringo.storage.log.StoredLog;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Decides when an unclaimed replica of a domain on disk is passivated.
 *
 * @param closedAfter the idle time of a closed replica
 * @param openAfter the idle time of an open replica
 */
record PassivationPolicy(Duration closedAfter, Duration openAfter) {

  private static final Duration MIN_CHECK_INTERVAL = Duration.ofMillis(20);
  private static final Duration MAX_CHECK_INTERVAL = Duration.ofSeconds(1);

  /** Reads the section {@code ringo.store}. */
  static PassivationPolicy from(Config store) {
    return new PassivationPolicy(
        store.getDuration("passivate-closed-after"), store.getDuration("passivate-open-after"));
  }

  Duration checkInterval() {
    Duration shortest = Collections.min(List.of(closedAfter, openAfter, MAX_CHECK_INTERVAL));
    return Collections.max(List.of(shortest, MIN_CHECK_INTERVAL));
  }

  /**
   * If memory is scarce, open replicas of any size wait no longer than closed ones. Their indexes
   * need not fit into memory together, and a start without an inventory recovers all of them.
   */
  boolean isDue(PublishedReplica replica, Duration idle, boolean isMemoryScarce) {
    boolean isIdle =
        replica.isClosed()
            ? idle.compareTo(closedAfter) >= 0
            : idle.compareTo(openAfter) >= 0
                && replica.stored().entryBytes() <= StoredLog.MAX_REPLAY_BYTES;
    return (isIdle || (isMemoryScarce && idle.compareTo(closedAfter) >= 0)) && allows(replica);
  }

  /** A row records neither damage nor lag, so such replicas stay active until they are repaired. */
  static boolean allows(PublishedReplica replica) {
    StoredLog log = replica.stored();
    if (log.isDamaged() || replica.lag() > 0 || replica.log().last() == 0) {
      return false;
    }
    return !replica.isClosed() || log.hasIndexFile();
  }
}
