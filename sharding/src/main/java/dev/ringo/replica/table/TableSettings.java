package dev.ringo.replica.table;

import com.typesafe.config.Config;
import dev.ringo.journal.ConfigSection;

/**
 * The settings of tables' replicas, from {@code ringo.table}. The comments in {@code
 * reference.conf} explain them.
 */
public record TableSettings(int deduplicationWindow, long compactionThreshold) {

  public static TableSettings from(Config table) {
    int window = new ConfigSection(table, "ringo.table").atLeastOne("deduplication-window");
    return new TableSettings(window, table.getBytes("compaction-threshold"));
  }
}
