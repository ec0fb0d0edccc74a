package dev.ringo.maintenance.repair;

import java.util.List;

/** The state of a node's disk, for JMX: {@code dev.ringo:type=Store,node=ID}. */
public interface StoreMXBean {

  /** Returns the problem that prevents writes to the disk now; empty if there is none. */
  String getDiskError();

  long getFreeBytes();

  long getTotalBytes();

  /** Returns the number of damaged locations that were repaired since the start. */
  long getRepaired();

  /** Returns the number of known damaged locations that are not repaired yet. */
  long getDamaged();

  /** Returns a message for each replica with a damaged entry that another replica needs. */
  List<String> getBlocked();

  /** Returns the number of entries that are intact here and in another replica, but differ. */
  long getDiffering();
}
