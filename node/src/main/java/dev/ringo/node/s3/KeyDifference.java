package dev.ringo.node.s3;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * How the versions of a key in the source and in the target differ. Lists are oldest first. Pure.
 *
 * @param copies the target's version for each that it has of the source
 * @param missing those that only the source has
 * @param extra those that only the target has
 * @param isAppendable whether the missing versions follow all that were copied
 */
record KeyDifference(
    Map<ListedVersion, ListedVersion> copies,
    List<ListedVersion> missing,
    List<ListedVersion> extra,
    boolean isAppendable) {

  static KeyDifference between(List<ListedVersion> source, List<ListedVersion> target) {
    Map<String, Deque<ListedVersion>> unmatched =
        target.stream()
            .collect(
                Collectors.groupingBy(
                    ListedVersion::fingerprint, Collectors.toCollection(ArrayDeque::new)));
    Map<ListedVersion, ListedVersion> copies = new LinkedHashMap<>();
    List<ListedVersion> missing = new ArrayList<>();
    boolean isAppendable = true;
    for (ListedVersion version : source) {
      Deque<ListedVersion> alike =
          unmatched.getOrDefault(version.fingerprint(), new ArrayDeque<>());
      // Among equal versions of one second, the current one must stay current.
      ListedVersion copy = version.isLatest() ? alike.pollLast() : alike.pollFirst();
      if (copy == null) {
        missing.add(version);
      } else {
        copies.put(version, copy);
        isAppendable &= missing.isEmpty();
      }
    }
    return new KeyDifference(
        copies,
        missing,
        unmatched.values().stream()
            .flatMap(Deque::stream)
            .sorted(ListedVersion.OLDEST_FIRST)
            .toList(),
        isAppendable);
  }

  /** Whether copying would replace or hide a newer version that only the target has. */
  boolean hidesNewer() {
    return !missing.isEmpty()
        && extra.stream().anyMatch(it -> it.modified().isAfter(missing.get(0).modified()));
  }
}
