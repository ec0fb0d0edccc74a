package dev.ringo.objects.search;

import dev.ringo.format.EntryId;
import dev.ringo.format.file.Erasure;
import dev.ringo.objects.search.EntrySummary.Role;
import java.util.List;
import java.util.Optional;
import org.agrona.collections.LongHashSet;

/**
 * What has happened to a key since an epoch second: a fold over the summaries of its entries, in
 * log order. It finds the position as of which a {@link KeyHistory} shows the key of that time.
 * That history lacks what was erased or compacted since, so this also collects the traces that such
 * entries leave. Pure; not thread-safe.
 */
public final class KeyChanges {

  /** Bounds the memory to 16 MiB. The removal of a further version counts as a loss. */
  private static final int MAX_KNOWN = 1 << 20;

  private final long second;
  private final long end;

  /** The origins of the versions that the log still has, or that had been removed by then. */
  private final LongHashSet known = new LongHashSet();

  private long position;
  private boolean isPast = true;
  private Optional<EntryId> last = Optional.empty();
  private boolean continuesAfterEnd;
  private boolean hasEndedNullVersion;
  private boolean hasReplacedTags;

  /** The latest second up to that time of a version that has since left the log; -1 if none has. */
  private long newestMissing = -1;

  /**
   * Starts a fold.
   *
   * @param second the last epoch second that counts as the past
   * @param end the position from which entries count as concurrent writes
   */
  public KeyChanges(long second, long end) {
    this.second = second;
    this.end = end;
  }

  /** Applies the key's next entry. An upload changes nothing until it is completed. */
  public void add(long at, EntrySummary entry) {
    Role role = entry.role();
    if (role == Role.PART || role == Role.UPLOAD || role == Role.ABORT) {
      return;
    }
    EntryId id = new EntryId(entry.id());
    EntryId subject = new EntryId(entry.subject());
    isPast &= (entry.isVersion() ? subject : id).seconds() <= second;
    continuesAfterEnd |= at >= end;
    if (at < end && id.seconds() > second) {
      last = Optional.of(id);
    }
    boolean isRemoval = role == Role.REMOVAL || role == Role.NULL_REMOVAL;
    if ((entry.isVersion() || (isPast && isRemoval)) && known.size() < MAX_KNOWN) {
      known.add(subject.value());
    }
    if (isPast) {
      position = at;
    } else if (isRemoval && subject.seconds() <= second) {
      noteIfMissing(subject);
    } else {
      hasEndedNullVersion |= entry.endsNullVersion();
      hasReplacedTags |= role == Role.TAGS;
    }
  }

  /** Applies the key's erasures since that time, after all its entries. */
  public void addErasures(List<Erasure> erasures) {
    for (Erasure erasure : erasures) {
      Erasure.entryIn(erasure.id())
          .ifPresentOrElse(this::noteIfMissing, () -> newestMissing = second);
    }
  }

  private void noteIfMissing(EntryId version) {
    if (version.seconds() <= second && !known.contains(version.value())) {
      newestMissing = Math.max(newestMissing, version.seconds());
    }
  }

  /** Returns the position of the key's last entry of that time; 0 if it has none. */
  public long position() {
    return position;
  }

  /** Returns the id of the last change before the end. */
  public Optional<EntryId> last() {
    return last;
  }

  public boolean continuesAfterEnd() {
    return continuesAfterEnd;
  }

  /** Whether a version that has left the log may have been newer than one of an epoch second. */
  public boolean lacksVersionSince(long versionSecond) {
    return newestMissing >= versionSecond;
  }

  /** Whether a write without versioning followed. Compaction leaves no trace of what it ended. */
  public boolean hasEndedNullVersion() {
    return hasEndedNullVersion;
  }

  /** Whether tags were replaced since. Compaction leaves no trace of the earlier ones. */
  public boolean hasReplacedTags() {
    return hasReplacedTags;
  }
}
