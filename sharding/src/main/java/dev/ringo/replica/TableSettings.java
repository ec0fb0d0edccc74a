package dev.ringo.replica;

import com.typesafe.config.Config;
import dev.ringo.journal.ConfigSection;

/**
 * The settings of tables' replicas, from {@code ringo.table}. The comments in {@code
 * reference.conf} explain them.
 */
record TableSettings(int knownEntries, long compactAfter) {

  public static TableSettings from(Config table) {
    int known = new ConfigSection(table, "ringo.table").atLeastOne("deduplication-window");
    return new TableSettings(known, table.getBytes("compaction-threshold"));
  }
}
