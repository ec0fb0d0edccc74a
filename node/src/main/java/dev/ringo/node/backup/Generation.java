package dev.ringo.node.backup;

import java.time.Instant;

/**
 * A full backup and the incremental backups that build on it.
 *
 * @param cluster a random id of the cluster; empty if an earlier release wrote the backups
 * @param start the erasures that were complete before any entry was read
 */
record Generation(String cluster, ErasureMark start) {

  /** Returns a generation of which only the start time is known. */
  static Generation since(Instant begin) {
    return new Generation("", new ErasureMark(begin, ""));
  }

  Instant begin() {
    return start.time();
  }
}
