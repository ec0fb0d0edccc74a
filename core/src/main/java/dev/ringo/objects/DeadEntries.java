package dev.ringo.objects;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.ringo.format.DamagedEntryException;
import dev.ringo.format.EntryId;
import dev.ringo.format.EntryScan;
import dev.ringo.format.Frame;
import dev.ringo.format.file.MetadataCodec;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the entries of a key that compaction may remove. The key's {@link ObjectHistory} is the
 * same without any subset of them, so replicas and backups need not agree on which they still have.
 * For that, the last entry that supersedes others always stays. Pure; not thread-safe.
 */
public final class DeadEntries {
  /** Fits the metadata of ordinary tags, locks and uploads. Larger ones could store data. */
  private static final int MAX_BOOKKEEPING_BYTES = 1024;

  /** The origins of the candidates, and the ids of the versions and uploads that they refer to. */
  private final Set<EntryId> subjects = new HashSet<>();

  private final ObjectHistory history =
      new ObjectHistory(entry -> subjects.contains(entry.origin()) || isOfTrackedUpload(entry));
  private final PartLiveness parts = new PartLiveness();

  /** The last entry that replaced the tags of each version, by the version's origin. */
  private final Map<EntryId, EntryId> lastTags = new HashMap<>();

  /** The origins of the versions with a removal after the last change of their lock. */
  private final Set<EntryId> removed = new HashSet<>();

  private Optional<EntryId> lastDeletion = Optional.empty();

  /** Computed when it is first needed after an entry. */
  private Optional<Predicate<ObjectEntry>> deadParts = Optional.empty();

  /** Prepares to judge some entries of a key. Only these take memory, however many are added. */
  public DeadEntries(Collection<ObjectEntry> candidates) {
    for (ObjectEntry entry : candidates) {
      subjects.add(entry.origin());
      entry.attributes().target().or(() -> Upload.idOf(entry)).ifPresent(subjects::add);
    }
  }

  private boolean isOfTrackedUpload(ObjectEntry entry) {
    return Upload.idOf(entry).filter(subjects::contains).isPresent();
  }

  /** Whether an entry only removes or updates others. */
  public static boolean isTombstone(Attributes entry) {
    return switch (entry.kind()) {
      case REMOVAL, DELETION, UPDATE, ABORT -> true;
      case VALUE, MANIFEST, MARKER, PART, UPLOAD -> false;
    };
  }

  /**
   * Whether the current entry of a scan is exempt from quotas: the record of a deletion, or a small
   * update or manifest. These outlast their objects, and would fill an empty bucket's quota. Every
   * put passes here, so most are ruled out without parsing their metadata.
   */
  public static boolean isBookkeeping(EntryScan scan) {
    try {
      return scan.metadataFrame()
          .filter(metadata -> scan.frame().valueLength() == 0 || isNeverRemoved(metadata))
          .filter(
              metadata ->
                  switch (Attributes.of(MetadataCodec.fromFrame(metadata)).kind()) {
                    case REMOVAL, DELETION, ABORT -> true;
                    case UPDATE, MANIFEST -> metadata.valueLength() <= MAX_BOOKKEEPING_BYTES;
                    case VALUE, MARKER, PART, UPLOAD -> false;
                  })
          .isPresent();
    } catch (DamagedEntryException | IllegalArgumentException e) {
      return false;
    }
  }

  /**
   * Whether the value after a metadata frame stays even when its entry is dead, as only that of a
   * manifest does. Damage to it would be permanent, because no later put could supersede it.
   */
  public static boolean isNeverRemoved(Frame metadata) {
    try {
      // Every put passes here, so parse only metadata that contains the name of the kind.
      return new String(metadata.value(), ISO_8859_1).contains(EntryKind.MANIFEST.name())
          && Attributes.of(MetadataCodec.fromFrame(metadata)).kind() == EntryKind.MANIFEST;
    } catch (DamagedEntryException | IllegalArgumentException e) {
      return false;
    }
  }

  /** Whether appending an entry can make any entry dead. */
  public static boolean maySupersede(Attributes entry) {
    return entry.isNullVersion()
        || (entry.kind() != EntryKind.VALUE && entry.kind() != EntryKind.MARKER);
  }

  /** Applies the key's next entry. */
  public void add(ObjectEntry entry) {
    history.add(entry);
    if (isOfTrackedUpload(entry)) {
      parts.add(entry);
    }
    deadParts = Optional.empty();
    if (entry.kind() == EntryKind.DELETION) {
      lastDeletion = Optional.of(entry.id());
    } else if (entry.kind() == EntryKind.REMOVAL) {
      entry.attributes().target().filter(subjects::contains).ifPresent(removed::add);
    }
    lockedBy(entry).ifPresent(removed::remove);
    taggedBy(entry)
        .filter(subjects::contains)
        .ifPresent(target -> lastTags.put(target, entry.id()));
  }

  /** Other updates, such as those of locks, can decide whether a removal takes effect. */
  private static Optional<EntryId> taggedBy(ObjectEntry entry) {
    return entry.attributes().target().filter(any -> entry.attributes().updatesOnlyTags());
  }

  private static Optional<EntryId> lockedBy(ObjectEntry entry) {
    boolean isLock = entry.kind() == EntryKind.UPDATE && !entry.attributes().updatesOnlyTags();
    return isLock ? entry.attributes().target() : Optional.empty();
  }

  /**
   * Whether a candidate stays only as evidence: the manifest or a lock of a version that has ended.
   * Listings need not see it, since only a later listable entry can reinstate the version.
   */
  public boolean isObsolete(ObjectEntry entry) {
    return entry.kind() == EntryKind.MANIFEST
        ? !history.isLive(entry)
        : lockedBy(entry).filter(it -> removed.contains(it) && !history.isLive(it)).isPresent();
  }

  /** Whether a candidate is dead or obsolete. */
  public boolean isGarbage(ObjectEntry entry) {
    return contains(entry) || isObsolete(entry);
  }

  /** Whether a candidate that was added is dead. */
  public boolean contains(ObjectEntry entry) {
    return switch (entry.kind()) {
      case VALUE, MARKER -> !history.isLive(entry);
      case DELETION -> isOther(lastDeletion, entry);
      case UPDATE -> isOther(taggedBy(entry).map(lastTags::get), entry);
      case PART, UPLOAD -> isDeadPart(entry);
      // A dead manifest is the evidence that its parts are dead.
      case MANIFEST, REMOVAL, ABORT -> false;
    };
  }

  private boolean isDeadPart(ObjectEntry entry) {
    deadParts = deadParts.or(() -> Optional.of(parts.deadGiven(history)));
    return deadParts.orElseThrow().test(entry);
  }

  private static boolean isOther(Optional<EntryId> last, ObjectEntry entry) {
    return last.filter(id -> !id.equals(entry.id())).isPresent();
  }
}
