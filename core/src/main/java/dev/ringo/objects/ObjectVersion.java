package dev.ringo.objects;

import dev.ringo.format.Metadata;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * A version of an object, which may be a delete marker.
 *
 * @param entry the entry that created it
 * @param attributes those of the entry, after all updates
 */
public record ObjectVersion(ObjectEntry entry, Attributes attributes) {

  public ObjectVersion(ObjectEntry entry) {
    this(entry, entry.attributes());
  }

  /**
   * Returns the version that was found for an id, or as the current one, if it has content.
   *
   * @throws ObjectException if not
   */
  public static ObjectVersion require(Optional<ObjectVersion> found, Optional<VersionId> id) {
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

  public VersionId id() {
    return attributes.isNullVersion() ? VersionId.NULL : new VersionId(entry.origin());
  }

  public ObjectVersion updatedBy(Attributes update) {
    Attributes updated = attributes.updatedBy(update);
    ObjectLock change = ObjectLock.of(update);
    return new ObjectVersion(
        entry,
        change.revision() == 0 ? updated : ObjectLock.of(this).followedBy(change).applyTo(updated));
  }

  /** Returns this version under the id of its entry, so that another can be the null version. */
  ObjectVersion asOrdinaryVersion() {
    return new ObjectVersion(entry, attributes.asOrdinaryVersion());
  }

  /** Returns what updates can add and take away: each tag, the retention and the legal hold. */
  public Set<Object> tagsAndLocks() {
    Set<Object> all = new HashSet<>(attributes.tags().entrySet());
    ObjectLock lock = ObjectLock.of(this);
    lock.retention().ifPresent(all::add);
    lock.legalHold().filter(isOn -> isOn).ifPresent(all::add);
    return all;
  }

  public boolean isDeleteMarker() {
    return entry.kind() == EntryKind.MARKER;
  }

  /** Returns the size of the content in bytes. */
  public long size() {
    return attributes.size().orElse(entry.length());
  }

  /** Returns the entity tag, without quotes; an empty string for a delete marker. */
  public String etag() {
    return attributes.etag().orElse("");
  }

  /** Returns the time of the put, in whole seconds. */
  public Instant stored() {
    return Instant.ofEpochSecond(entry.origin().seconds());
  }

  /** Like {@link #stored}, but an imported version has the time from its source. */
  public Instant lastModified() {
    return attributes.modified().orElseGet(this::stored);
  }

  /** Returns the content headers and the user metadata, without attributes. */
  public Metadata metadata() {
    return Attributes.NONE.applyTo(entry.metadata());
  }
}
