package dev.ringo.monitoring;

import dev.ringo.ring.DomainName;
import java.util.List;
import java.util.stream.Stream;

/**
 * The domains whose copies on a node are from before a change of their list of copies. Such a copy
 * may have been given up, and then it may have values that it has not handed in yet.
 *
 * @param mayBeOfAny whether the domains are not known yet, or too many to be listed
 */
public record OutdatedCopies(boolean mayBeOfAny, List<DomainName> domains) {

  public static final OutdatedCopies NONE = new OutdatedCopies(false, List.of());
  static final OutdatedCopies UNKNOWN = new OutdatedCopies(true, List.of());

  private static final int MOST_LISTED = 100;

  static OutdatedCopies of(Stream<DomainName> domains) {
    List<DomainName> first = domains.distinct().limit(MOST_LISTED + 1).toList();
    return first.size() > MOST_LISTED ? UNKNOWN : new OutdatedCopies(false, first);
  }

  public boolean mayBeOf(DomainName kept) {
    return mayBeOfAny || domains.contains(kept);
  }
}
