package dev.ringo.objects;

/** The role of an entry in a bucket. The names are stored on disk. */
public enum EntryKind {
  /** A version with content. Every entry of the native API is one. */
  VALUE,
  /** A version whose content is in {@link #PART} entries. */
  MANIFEST,
  /** A delete marker: a version without content. */
  MARKER,
  /** Removes one earlier version for good. */
  REMOVAL,
  /** A deletion without versioning. Removes the null version and all earlier native values. */
  DELETION,
  /** Replaces attributes of an earlier version, such as its tags. */
  UPDATE,
  /** A part of a multipart upload. */
  PART,
  /** The start of a multipart upload. */
  UPLOAD,
  /** The end of a multipart upload. */
  ABORT;

  public boolean isVersion() {
    return hasContent() || this == MARKER;
  }

  /** Whether the entry brings new data. The others change or end something that exists. */
  public boolean addsData() {
    return this == VALUE || this == PART || this == UPLOAD;
  }

  /** Whether the native API shows such an entry as a value, unless it was removed. */
  public boolean hasContent() {
    return this == VALUE || this == MANIFEST;
  }
}
