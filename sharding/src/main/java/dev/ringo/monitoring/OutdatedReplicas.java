package dev.ringo.monitoring;

import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.stream.Stream;

/**
 * The domains whose replicas on a node predate a change of their replica set. Such a replica may
 * have been abandoned, and then it may have values that have not been merged yet.
 *
 * @param isUnknown whether the domains are not known yet, or too many to be listed
 */
public record OutdatedReplicas(boolean isUnknown, List<DomainName> domains) {

  public static final OutdatedReplicas NONE = new OutdatedReplicas(false, List.of());
  static final OutdatedReplicas UNKNOWN = new OutdatedReplicas(true, List.of());

  private static final int MAX_LISTED = 100;

  static OutdatedReplicas of(Stream<DomainName> domains) {
    List<DomainName> first = domains.distinct().limit(MAX_LISTED + 1).toList();
    return first.size() > MAX_LISTED ? UNKNOWN : new OutdatedReplicas(false, first);
  }

  public boolean mayInclude(DomainName internalName) {
    return isUnknown || domains.contains(internalName);
  }
}
