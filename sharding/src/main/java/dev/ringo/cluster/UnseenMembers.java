package dev.ringo.cluster;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Addresses of former members that no present member has seen since this node's start: only they
 * may know some domains. None counts as missing if there are as many nodes as before, as addresses
 * may have changed. Thread-safe.
 */
final class UnseenMembers {

  /** Maximum number of seen addresses; the set is cleared when it is exceeded. */
  private static final int MAX_SEEN = 10_000;

  private final Set<String> seen = new HashSet<>();
  private final Set<String> expected = new HashSet<>();
  private int previousSize;
  private int currentSize;

  /** Expects the members that this node knew before its start, excluding itself. */
  synchronized void expect(Collection<String> others) {
    expected.addAll(others);
    expected.removeAll(seen);
    previousSize = others.size() + 1;
  }

  synchronized void update(Collection<String> members) {
    if (seen.size() > MAX_SEEN) {
      seen.clear();
    }
    seen.addAll(members);
    expected.removeAll(members);
    currentSize = members.size();
  }

  /** Returns the given addresses that were members at some time since this node's start. */
  synchronized List<String> seenOf(List<String> asked) {
    return asked.stream().filter(seen::contains).toList();
  }

  synchronized void seenByAnother(List<String> members) {
    seen.addAll(members);
    expected.removeAll(members);
  }

  synchronized void forget(String member) {
    expected.remove(member);
  }

  synchronized List<String> missing() {
    if (currentSize >= previousSize) {
      expected.clear();
    }
    return expected.stream().sorted().toList();
  }
}
