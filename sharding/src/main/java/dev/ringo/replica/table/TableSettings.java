package dev.ringo.replica.table;

import com.typesafe.config.Config;
import dev.ringo.journal.ConfigSection;
import dev.ringo.throttle.RateLimit;

/**
 * The settings of tables' replicas, from {@code ringo.table}. The comments in {@code
 * reference.conf} explain them.
 *
 * @param compactions the bytes of snapshots, shared by a node's replicas
 */
public record TableSettings(
    int deduplicationWindow, long compactionThreshold, RateLimit compactions) {

  private static final long COMPACTION_BYTES_PER_SECOND = 64 << 20;

  public static TableSettings from(Config table) {
    int window = new ConfigSection(table, "ringo.table").atLeastOne("deduplication-window");
    return new TableSettings(
        window, table.getBytes("compaction-threshold"), new RateLimit(COMPACTION_BYTES_PER_SECOND));
  }
}
