package dev.ringo.objects;

import dev.ringo.format.EntryId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Tells whether the entries that a copy of a bucket's log lacks are {@linkplain DeadEntries dead},
 * on the evidence of that copy alone. Add the missing entries, and then apply the copy in log
 * order. Keys are given by a hash. Pure; not thread-safe.
 */
public final class MissingEntries {

  private enum Event {
    NULL_VERSION_ENDED,
    KEY_DELETED,
    VERSION_REMOVED,
    TAGS_REPLACED,
    UPLOAD_ENDED
  }

  private record Evidence(long key, Event event, Optional<EntryId> subject) {
    Evidence(long key, Event event) {
      this(key, event, Optional.empty());
    }
  }

  /** An entry that any one piece of evidence shows to be dead. */
  private static final class Suspect {
    final EntryId origin;
    final long minSecond;
    final List<Evidence> evidence;
    boolean isResolved;

    Suspect(long key, ObjectEntry entry, long minSecond) {
      this.origin = entry.origin();
      this.minSecond = minSecond;
      this.evidence = evidenceFor(key, entry);
    }
  }

  private final Map<EntryId, List<Suspect>> byPredecessor = new HashMap<>();
  private final Map<Evidence, List<Suspect>> byEvidence = new HashMap<>();
  private int unresolved;

  /**
   * Adds an entry that the copy lacks.
   *
   * @param predecessor the last entry before it, of any key, that the copy is known to have
   */
  public void add(long key, ObjectEntry entry, Optional<EntryId> predecessor) {
    unresolved++;
    if (entry.kind() == EntryKind.PART) {
      // A part may arrive after the end of its upload.
      await(new Suspect(key, entry, 0));
      return;
    }
    Suspect suspect = new Suspect(key, entry, entry.id().seconds());
    predecessor.ifPresentOrElse(
        id -> byPredecessor.computeIfAbsent(id, any -> new ArrayList<>()).add(suspect),
        () -> await(suspect));
  }

  private static List<Evidence> evidenceFor(long key, ObjectEntry entry) {
    Attributes attributes = entry.attributes();
    Evidence removed = new Evidence(key, Event.VERSION_REMOVED, Optional.of(entry.origin()));
    Evidence deleted = new Evidence(key, Event.KEY_DELETED);
    return switch (entry.kind()) {
      case VALUE, MARKER, MANIFEST -> {
        if (attributes.isNullVersion()) {
          yield List.of(new Evidence(key, Event.NULL_VERSION_ENDED));
        }
        yield attributes.isNative() ? List.of(removed, deleted) : List.of(removed);
      }
      case DELETION -> List.of(deleted);
      case UPDATE ->
          attributes.updatesOnlyTags()
              ? List.of(new Evidence(key, Event.TAGS_REPLACED, attributes.target()))
              : List.of();
      case PART, UPLOAD -> List.of(new Evidence(key, Event.UPLOAD_ENDED, Upload.idOf(entry)));
      case REMOVAL, ABORT -> List.of();
    };
  }

  private void await(Suspect suspect) {
    suspect.evidence.forEach(
        it -> byEvidence.computeIfAbsent(it, any -> new ArrayList<>(1)).add(suspect));
  }

  /** Applies the next entry of the copy. */
  public void apply(long key, ObjectEntry entry) {
    Attributes attributes = entry.attributes();
    Predicate<Suspect> isEarlier = it -> it.minSecond <= entry.id().seconds();
    if (attributes.isNullVersion() || entry.kind() == EntryKind.DELETION) {
      resolve(new Evidence(key, Event.NULL_VERSION_ENDED), isEarlier);
    }
    switch (entry.kind()) {
      case DELETION -> resolve(new Evidence(key, Event.KEY_DELETED), isEarlier);
      case REMOVAL ->
          resolve(new Evidence(key, Event.VERSION_REMOVED, attributes.target()), any -> true);
      case UPDATE -> {
        if (attributes.updatesOnlyTags()) {
          resolve(new Evidence(key, Event.TAGS_REPLACED, attributes.target()), isEarlier);
        }
      }
      case ABORT, MANIFEST -> endUpload(key, entry);
      case VALUE, MARKER, PART, UPLOAD -> {}
    }
    Optional.ofNullable(byPredecessor.remove(entry.id())).ifPresent(it -> it.forEach(this::await));
  }

  /** The parts that a manifest uses are dead only if it is dead itself. */
  private void endUpload(long key, ObjectEntry end) {
    Evidence ended = new Evidence(key, Event.UPLOAD_ENDED, Upload.idOf(end));
    ManifestAttributes manifest = new ManifestAttributes(end.attributes());
    if (end.kind() == EntryKind.MANIFEST
        && !byEvidence.getOrDefault(ended, List.of()).stream()
            .allMatch(part -> manifest.excludes(part.origin))) {
      unresolved++;
      await(new Suspect(key, end, 0));
    }
    resolve(ended, any -> true);
  }

  private void resolve(Evidence evidence, Predicate<Suspect> isAffected) {
    List<Suspect> suspects = byEvidence.get(evidence);
    if (suspects != null) {
      for (Suspect suspect : suspects) {
        if (!suspect.isResolved && isAffected.test(suspect)) {
          suspect.isResolved = true;
          unresolved--;
        }
      }
      suspects.removeIf(it -> it.isResolved);
    }
  }

  /** Returns the number of entries that are not known to be dead. */
  public int unresolved() {
    return unresolved;
  }
}
