package dev.ringo.objects.search;

import java.util.EnumMap;
import java.util.Map;
import org.agrona.collections.LongHashSet;

/**
 * Recognizes ended versions in one backward pass over all summaries of a key. In doubt, a version
 * may be live. Not thread-safe.
 */
final class EndedVersions {

  /** Bounds the memory of each set to 16 MiB. */
  private static final int MAX_SUBJECTS = 1 << 20;

  private final LongHashSet removed = new LongHashSet();
  private final LongHashSet locked = new LongHashSet();
  private final Map<EntrySummary.Role, EntrySummary> nullEnds =
      new EnumMap<>(EntrySummary.Role.class);

  /** Applies the next older entry, and returns whether it is a version that may be live. */
  boolean mayBeLive(EntrySummary entry) {
    boolean mayBeLive =
        entry.isVersion()
            && (locked.size() == MAX_SUBJECTS
                || locked.contains(entry.subject())
                || !hasEnded(entry));
    if (entry.endsNullVersion()) {
      nullEnds.put(entry.role(), entry);
    } else if (entry.role() == EntrySummary.Role.REMOVAL && removed.size() < MAX_SUBJECTS) {
      removed.add(entry.subject());
    } else if (entry.role() == EntrySummary.Role.LOCK && locked.size() < MAX_SUBJECTS) {
      locked.add(entry.subject());
    }
    return mayBeLive;
  }

  private boolean hasEnded(EntrySummary version) {
    return removed.remove(version.subject())
        || nullEnds.values().stream().anyMatch(later -> later.ends(version));
  }
}
