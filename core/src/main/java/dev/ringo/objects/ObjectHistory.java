package dev.ringo.objects;

import dev.ringo.format.EntryId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The versions of an object: a fold over the entries of its key, in log order. Leaving out entries
 * of removed versions does not change the result, so replicas may reclaim them in any order. Only
 * the versions that the caller tracks take memory. Pure; not thread-safe.
 */
public final class ObjectHistory {

  private final Predicate<ObjectEntry> isTracked;

  /** By their origins, oldest first. A salvaged lock can reinstate a removed one. */
  private final Map<EntryId, ObjectVersion> versions = new LinkedHashMap<>();

  private final Set<EntryId> removed = new HashSet<>();

  /**
   * Ended by an entry that does not name them. That has no effect if their lock was ever changed.
   */
  private final Set<EntryId> superseded = new HashSet<>();

  /** The origins of the native values since the last deletion. */
  private final Set<EntryId> nativeValues = new HashSet<>();

  /** The origin of the last null version, if it is tracked. */
  private Optional<EntryId> nullVersion = Optional.empty();

  /** Creates a history of the versions whose entries pass a test. */
  public ObjectHistory(Predicate<ObjectEntry> isTracked) {
    this.isTracked = isTracked;
  }

  public static ObjectHistory of(List<ObjectEntry> entries) {
    ObjectHistory history = new ObjectHistory(any -> true);
    entries.forEach(history::add);
    return history;
  }

  /** Applies the next entry. */
  public void add(ObjectEntry entry) {
    Attributes attributes = entry.attributes();
    switch (entry.kind()) {
      case VALUE, MANIFEST, MARKER -> create(entry);
      case REMOVAL -> {
        attributes.target().ifPresent(origin -> remove(origin, attributes));
        // If the null version was reclaimed first, the one that it replaced has taken its place.
        nullVersion.filter(any -> attributes.isNullVersion()).ifPresent(superseded::add);
      }
      case DELETION -> {
        nullVersion.ifPresent(superseded::add);
        superseded.addAll(nativeValues);
        nativeValues.clear();
      }
      case UPDATE -> attributes.target().ifPresent(origin -> update(origin, attributes));
      case PART, UPLOAD, ABORT -> {}
    }
  }

  private void create(ObjectEntry entry) {
    EntryId origin = entry.origin();
    if (entry.attributes().isNullVersion()) {
      nullVersion.filter(other -> !other.equals(origin)).ifPresent(this::replace);
      nullVersion = Optional.of(origin).filter(any -> isTracked.test(entry));
    }
    // A restore can repeat an entry, which must not undo the changes of its lock.
    if (isTracked.test(entry) && !(isLive(entry) && lockRevision(origin) > 0)) {
      versions.put(origin, new ObjectVersion(entry));
      removed.remove(origin);
      superseded.remove(origin);
      if (entry.attributes().isNative()) {
        nativeValues.add(origin);
      }
    }
  }

  private void replace(EntryId origin) {
    superseded.add(origin);
    versions.put(origin, versions.get(origin).asOrdinaryVersion());
  }

  private void update(EntryId origin, Attributes update) {
    versions.computeIfPresent(origin, (any, version) -> version.updatedBy(update));
    // Only a salvage puts a lock after the removal of its version.
    if (ObjectLock.of(update).isSet()) {
      removed.remove(origin);
    }
  }

  /** Removes a version, unless the removing entry was written without knowing its lock. */
  private void remove(EntryId origin, Attributes by) {
    if (versions.containsKey(origin) && lockRevision(origin) <= ObjectLock.revisionOf(by)) {
      removed.add(origin);
    }
  }

  private long lockRevision(EntryId origin) {
    return ObjectLock.revisionOf(versions.get(origin).attributes());
  }

  /** Returns the live versions that are tracked, newest first. */
  public List<ObjectVersion> versions() {
    List<ObjectVersion> found = new ArrayList<>(versions.values());
    found.removeIf(version -> !isLive(version.entry()));
    Collections.reverse(found);
    return found;
  }

  /** Whether a tracked entry that was added is a version, and is neither removed nor replaced. */
  public boolean isLive(ObjectEntry entry) {
    return entry.kind().isVersion() && isLive(entry.origin());
  }

  boolean isLive(EntryId origin) {
    return versions.containsKey(origin)
        && !removed.contains(origin)
        && (!superseded.contains(origin) || lockRevision(origin) > 0);
  }
}
