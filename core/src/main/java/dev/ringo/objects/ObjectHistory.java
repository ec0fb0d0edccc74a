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

/**
 * The versions of an object: a fold over the entries of its key, in log order. Leaving out entries
 * of removed versions does not change the result, so replicas may reclaim them in any order. Pure;
 * not thread-safe.
 */
public final class ObjectHistory {

  /** Limits the estimated memory of the live versions, which allows about 100,000 plain ones. */
  private static final long MAX_BYTES = 64 << 20;

  private static final int BYTES_PER_VERSION = 512;

  /** Limits the estimated memory of the removed versions, which allows about 8,000 plain ones. */
  private static final long MAX_REMOVED_BYTES = 4 << 20;

  /** The versions that a lock from a divergent log can still reinstate, oldest removal first. */
  private final Map<EntryId, ObjectVersion> recentlyRemoved = new LinkedHashMap<>();

  /** The live versions by their origin, oldest first. */
  private final Map<EntryId, ObjectVersion> live = new LinkedHashMap<>();

  /** The origins of the native values since the last deletion. */
  private final Set<EntryId> nativeValues = new HashSet<>();

  /** The origin of the null version. */
  private Optional<EntryId> nullVersion = Optional.empty();

  /** The locked versions that may have been evicted from {@link #recentlyRemoved}. */
  private final Set<EntryId> evictedButLocked = new HashSet<>();

  private boolean hasEvicted;
  private long removedBytes;
  private long bytes;
  private boolean isNative = true;

  public static ObjectHistory of(List<ObjectEntry> entries) {
    ObjectHistory history = new ObjectHistory();
    entries.forEach(history::add);
    return history;
  }

  /**
   * Applies the next entry. Once there are too many versions, queries throw an {@link
   * ObjectException}.
   */
  public void add(ObjectEntry entry) {
    Attributes attributes = entry.attributes();
    isNative &= attributes.isNative();
    if (bytes > MAX_BYTES) {
      return;
    }
    if (entry.kind() == EntryKind.REMOVAL
        && attributes.target().filter(evictedButLocked::remove).isPresent()) {
      bytes -= BYTES_PER_VERSION;
    }
    switch (entry.kind()) {
      case VALUE, MANIFEST, MARKER -> create(entry);
      // If the null version was reclaimed first, the one that it replaced has taken its place.
      case REMOVAL ->
          (attributes.isNullVersion() ? nullVersion : attributes.target())
              .ifPresent(origin -> remove(origin, attributes));
      case DELETION -> {
        nullVersion.ifPresent(origin -> remove(origin, attributes));
        List.copyOf(nativeValues).forEach(origin -> remove(origin, attributes));
      }
      case UPDATE -> attributes.target().ifPresent(origin -> update(origin, attributes));
      case PART, UPLOAD, ABORT -> {}
    }
  }

  private void create(ObjectEntry entry) {
    if (live.containsKey(entry.origin()) && hasUnseenLockChange(entry.origin(), Attributes.NONE)) {
      // A merge has repeated the entry.
      return;
    } else if (entry.attributes().isNullVersion()) {
      nullVersion.ifPresent(origin -> remove(origin, entry.attributes()));
      nullVersion.map(live::get).ifPresent(locked -> put(locked.asOrdinaryVersion()));
      nullVersion = Optional.of(entry.origin());
    } else if (entry.attributes().isNative()) {
      nativeValues.add(entry.origin());
    }
    put(new ObjectVersion(entry));
  }

  private void put(ObjectVersion version) {
    ObjectVersion before = live.put(version.entry().origin(), version);
    bytes += bytesOf(version) - (before == null ? 0 : bytesOf(before));
  }

  private void update(EntryId origin, Attributes update) {
    if (recentlyRemoved.containsKey(origin) && ObjectLock.of(update).isSet()) {
      // Only a merge puts a lock after the removal of its version.
      reinstate(takeRemoved(origin).asOrdinaryVersion());
    } else if (hasEvicted
        && !live.containsKey(origin)
        && ObjectLock.of(update).isSet()
        && evictedButLocked.add(origin)) {
      bytes += BYTES_PER_VERSION;
    }
    Optional.ofNullable(live.get(origin)).ifPresent(version -> put(version.updatedBy(update)));
  }

  private ObjectVersion takeRemoved(EntryId origin) {
    ObjectVersion version = recentlyRemoved.remove(origin);
    removedBytes -= bytesOf(version);
    return version;
  }

  /** Inserts a version before those that are not older. */
  private void reinstate(ObjectVersion version) {
    List<EntryId> newer =
        live.keySet().stream()
            .dropWhile(origin -> origin.seconds() < version.entry().origin().seconds())
            .toList();
    put(version);
    newer.forEach(origin -> live.put(origin, live.remove(origin)));
  }

  private boolean hasUnseenLockChange(EntryId liveOrigin, Attributes by) {
    return ObjectLock.revisionOf(live.get(liveOrigin).attributes()) > ObjectLock.revisionOf(by);
  }

  /** Removes a version, unless the removing entry was written without knowing its lock. */
  private void remove(EntryId origin, Attributes by) {
    if (live.containsKey(origin) && !hasUnseenLockChange(origin, by)) {
      ObjectVersion removed = live.remove(origin);
      ObjectVersion repeated = recentlyRemoved.put(origin, removed);
      removedBytes += bytesOf(removed) - (repeated == null ? 0 : bytesOf(repeated));
      while (removedBytes > MAX_REMOVED_BYTES) {
        takeRemoved(recentlyRemoved.keySet().iterator().next());
        hasEvicted = true;
      }
      bytes -= bytesOf(removed);
      nativeValues.remove(origin);
      nullVersion = nullVersion.filter(id -> !id.equals(origin));
    }
  }

  private static long bytesOf(ObjectVersion version) {
    long attributes =
        version.attributes().values().values().stream().mapToLong(String::length).sum();
    return attributes + version.entry().metadata().size() + BYTES_PER_VERSION;
  }

  private Map<EntryId, ObjectVersion> checked() {
    if (bytes > MAX_BYTES) {
      throw new ObjectException(
          ObjectException.Reason.TOO_LARGE,
          "the key has too many versions: only the newest one can be read");
    } else if (!evictedButLocked.isEmpty()) {
      throw new ObjectException(
          ObjectException.Reason.TOO_LARGE,
          "a version was locked during a split, but too many were removed to reinstate it:"
              + " only the newest one can be read");
    }
    return live;
  }

  /** Returns the live versions, newest first. */
  public List<ObjectVersion> versions() {
    List<ObjectVersion> versions = new ArrayList<>(checked().values());
    Collections.reverse(versions);
    return versions;
  }

  /** Returns the newest live version, which may be a delete marker. */
  public Optional<ObjectVersion> current() {
    return checked().values().stream().reduce((older, newer) -> newer);
  }

  public Optional<ObjectVersion> find(VersionId id) {
    return (id.isNull() ? nullVersion : Optional.of(id.entry())).map(checked()::get);
  }

  /** Returns a version, by default the current one. */
  public Optional<ObjectVersion> find(Optional<VersionId> id) {
    return id.isPresent() ? find(id.get()) : current();
  }

  /**
   * Returns a version with content, by default the current one.
   *
   * @throws ObjectException if there is none
   */
  public ObjectVersion require(Optional<VersionId> id) {
    Optional<ObjectVersion> found = find(id);
    if (found.isPresent() && !found.get().isDeleteMarker()) {
      return found.get();
    } else if (id.isEmpty()) {
      throw new ObjectException(ObjectException.Reason.NO_SUCH_KEY, "the key does not exist");
    }
    throw found.isEmpty()
        ? new ObjectException(ObjectException.Reason.NO_SUCH_VERSION, "the key has no such version")
        : new ObjectException(
            ObjectException.Reason.DELETE_MARKER, "the version is a delete marker");
  }

  /** Whether an entry that was added is a version, and is neither removed nor replaced. */
  public boolean isLive(ObjectEntry entry) {
    return entry.kind().isVersion() && (isNative || checked().containsKey(entry.origin()));
  }
}
