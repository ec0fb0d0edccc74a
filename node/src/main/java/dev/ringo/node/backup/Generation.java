package dev.ringo.node.backup;

import java.time.Instant;

/**
 * A full backup and the incremental backups that build on it.
 *
 * @param cluster a random id of the cluster; empty if it is unknown, as in a damaged manifest
 * @param start the erasures that were complete before any entry was read
 */
record Generation(String cluster, ErasureMark start) {

  Instant begin() {
    return start.time();
  }
}
