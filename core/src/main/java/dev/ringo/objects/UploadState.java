package dev.ringo.objects;

import dev.ringo.format.EntryId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The state of one upload: a fold over the entries of its object's key. Pure; not thread-safe. */
public final class UploadState {

  private static final Pattern MD5 = Pattern.compile("[0-9a-f]{32}");

  private final EntryId id;
  private final NavigableMap<Integer, UploadedPart> parts = new TreeMap<>();
  private final List<UploadedPart> replaced = new ArrayList<>();
  private Optional<ObjectEntry> manifest = Optional.empty();
  private boolean isAborted;

  /** The segments by attempt and origin, in log order. */
  private final Map<String, Map<EntryId, UploadedPart>> segments = new HashMap<>();

  public UploadState(EntryId id) {
    this.id = id;
  }

  /** Applies the key's next entry. */
  public void add(ObjectEntry entry) {
    if (Upload.idOf(entry).filter(id::equals).isPresent()) {
      switch (entry.kind()) {
        case PART -> addPart(new UploadedPart(entry));
        case MANIFEST -> manifest = Optional.of(entry);
        case ABORT -> isAborted = true;
        default -> {}
      }
    }
  }

  private void addPart(UploadedPart stored) {
    if (stored.attemptOfSegment().isPresent()) {
      segments
          .computeIfAbsent(stored.attemptOfSegment().get(), any -> new LinkedHashMap<>())
          .putIfAbsent(stored.entry().origin(), stored);
      return;
    }
    UploadedPart part =
        new UploadedPart(
            stored.entry(),
            List.copyOf(stored.committedAttempt().map(segments::get).orElse(Map.of()).values()));
    UploadedPart earlier = parts.put(part.number(), part);
    if (earlier != null && replaced.size() < ManifestAttributes.MAX_UNUSED) {
      replaced.add(earlier);
    }
  }

  /** Throws an {@link ObjectException} if the upload was completed or aborted. */
  public void checkOpen() {
    if (isAborted || manifest.isPresent()) {
      throw Upload.notFound();
    }
  }

  /** Returns the newest part of each number, in ascending order. Fails like {@link #checkOpen}. */
  public List<UploadedPart> parts() {
    checkOpen();
    return List.copyOf(parts.values());
  }

  /** Returns the version with which the upload was completed, if its parts have these ETags. */
  public Optional<ObjectVersion> completedWith(SortedMap<Integer, String> etags) {
    return manifest
        .map(ObjectVersion::new)
        .filter(any -> etags.values().stream().allMatch(MD5.asMatchPredicate()))
        .filter(version -> version.etag().equals(ManifestAttributes.etagOf(etags.values())));
  }

  /**
   * Returns the parts of the object, given their ETags by part number.
   *
   * @throws ObjectException if the upload has ended, or a part is missing or too small
   */
  public List<UploadedPart> select(SortedMap<Integer, String> etags) {
    checkOpen();
    List<UploadedPart> selected =
        etags.entrySet().stream().map(part -> require(part.getKey(), part.getValue())).toList();
    for (UploadedPart part : selected.subList(0, selected.size() - 1)) {
      if (part.size() < UploadedPart.MIN_BYTES) {
        throw new ObjectException(
            ObjectException.Reason.PART_TOO_SMALL,
            "part %s has %s bytes, but only the last one may have fewer than %s"
                .formatted(part.number(), part.size(), UploadedPart.MIN_BYTES));
      }
    }
    return selected;
  }

  private UploadedPart require(int number, String etag) {
    UploadedPart part = parts.get(number);
    if (part == null || !part.hasAllSegments() || !part.etag().equals(etag)) {
      throw new ObjectException(
          ObjectException.Reason.INVALID_PART,
          "part " + number + " was not uploaded, or has another ETag");
    }
    return part;
  }

  /** Returns the attributes of the manifest for a result of {@link #select}. */
  public Attributes manifestOf(Upload upload, List<UploadedPart> selected, Attributes object) {
    Set<EntryId> used =
        selected.stream()
            .flatMap(UploadedPart::entries)
            .map(part -> part.entry().origin())
            .collect(Collectors.toSet());
    Stream<EntryId> unused =
        Stream.concat(
                Stream.of(replaced, parts.values()), segments.values().stream().map(Map::values))
            .flatMap(Collection::stream)
            .map(part -> part.entry().origin())
            .filter(origin -> !used.contains(origin));
    return ManifestAttributes.of(upload.mark(EntryKind.MANIFEST, object), selected, unused);
  }
}
