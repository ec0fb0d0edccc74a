package dev.ringo.objects;

import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;

/**
 * An entry of a bucket, without its key and value.
 *
 * @param chunk the number of its chunk
 * @param length of the value in bytes
 * @param attributes those of the metadata. For a native value, the reader may add the entity tag
 */
public record ObjectEntry(
    EntryId id, long chunk, long length, Metadata metadata, Attributes attributes) {

  public ObjectEntry(EntryId id, long chunk, long length, Metadata metadata) {
    this(id, chunk, length, metadata, Attributes.of(metadata));
  }

  public EntryKind kind() {
    return attributes.kind();
  }

  /** Returns the id by which other entries refer to this one. A restore does not change it. */
  public EntryId origin() {
    return attributes.origin().orElse(id);
  }
}
