package dev.ringo.objects;

import dev.ringo.format.EntryId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds where a listing of a key's versions continues. Clients often remove the versions of a page
 * before they ask for the next, so the marker need not be live. Pure; not thread-safe.
 */
public final class VersionSeek {

  private final VersionId marker;
  private final ObjectHistory history = new ObjectHistory();

  /** The origins of the versions before the marker; empty unless its entry was seen. */
  private Optional<Set<EntryId>> older = Optional.empty();

  public VersionSeek(VersionId marker) {
    this.marker = marker;
  }

  /** Applies the key's next entry. */
  public void add(ObjectEntry entry) {
    history.add(entry);
    if (entry.kind().isVersion() && entry.versionId().equals(marker)) {
      older =
          Optional.of(
              versions().stream()
                  .skip(1)
                  .map(version -> version.entry().origin())
                  .collect(Collectors.toSet()));
    }
  }

  /** Returns the live versions, newest first. */
  public List<ObjectVersion> versions() {
    return history.versions();
  }

  /**
   * Returns the index of the first version after the marker. If the marker's entry was reclaimed,
   * the time in its id decides, and versions of the same second are repeated rather than skipped.
   */
  public int firstOlder() {
    return (int)
        versions().stream().takeWhile(version -> !isOlder(version.entry().origin())).count();
  }

  private boolean isOlder(EntryId origin) {
    return older
        .map(origins -> origins.contains(origin))
        .orElse(marker.isNull() || origin.seconds() <= marker.entry().seconds());
  }
}
