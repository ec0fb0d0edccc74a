package dev.ringo.objects;

import dev.ringo.format.EntryId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the entries of uploads that nothing needs any more: a fold over the entries of one key, in
 * any order. A part is dead only on the evidence of an abort or a manifest, never because an entry
 * is absent, as it is during a restore. Pure; not thread-safe.
 */
public final class PartLiveness {

  /** The ids of the uploads that were completed or aborted. */
  private final Set<EntryId> ended = new HashSet<>();

  /** Applies an entry of the key. */
  public void add(ObjectEntry entry) {
    if (entry.kind() == EntryKind.MANIFEST || entry.kind() == EntryKind.ABORT) {
      Upload.idOf(entry).ifPresent(ended::add);
    }
  }

  /**
   * Returns the test for dead {@link EntryKind#PART} and {@link EntryKind#UPLOAD} entries. If a
   * salvage has left both an abort and a live manifest, the manifest wins.
   *
   * @param history of the same entries
   */
  public Predicate<ObjectEntry> deadGiven(ObjectHistory history) {
    Map<EntryId, List<ManifestAttributes>> live = new HashMap<>();
    for (ObjectVersion version : history.versions()) {
      Upload.idOf(version.entry())
          .ifPresent(
              id ->
                  live.computeIfAbsent(id, any -> new ArrayList<>())
                      .add(new ManifestAttributes(version.attributes())));
    }
    return entry ->
        (entry.kind() == EntryKind.PART || entry.kind() == EntryKind.UPLOAD)
            && Upload.idOf(entry)
                .filter(ended::contains)
                .filter(
                    id ->
                        live.getOrDefault(id, List.of()).stream()
                            .allMatch(manifest -> manifest.excludes(entry.origin())))
                .isPresent();
  }
}
