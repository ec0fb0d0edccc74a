package dev.ringo.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.format.EntryId;
import dev.ringo.format.Metadata;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;

/**
 * A multipart upload. Its parts and its outcome are entries of the object's key. Its start and its
 * end are also recorded under an {@link #indexKey}, so that uploads can be found without reading
 * objects or parts.
 *
 * @param start the entry of the index key, with the metadata of the future object
 */
public record Upload(String key, ObjectEntry start) {

  /** The attribute by which an entry names its upload. */
  private static final String ID = "upload";

  /** Is not UTF-8, so that no object can have such a key. */
  private static final byte[] INDEX_PREFIX =
      "\377\377uploads/".getBytes(StandardCharsets.ISO_8859_1);

  public static byte[] indexKey(byte[] objectKey) {
    return ByteBuffer.allocate(INDEX_PREFIX.length + objectKey.length)
        .put(INDEX_PREFIX)
        .put(objectKey)
        .array();
  }

  public static byte[] indexKey(String objectKey) {
    return indexKey(objectKey.getBytes(UTF_8));
  }

  /** The inverse of {@link #indexKey(String)}. */
  public static String objectKey(byte[] indexKey) {
    return new String(indexKey, INDEX_PREFIX.length, indexKey.length - INDEX_PREFIX.length, UTF_8);
  }

  /** Parses the text of an {@link #id}; empty for any other text. */
  public static Optional<EntryId> parseId(String text) {
    return VersionId.parse(text).filter(id -> !id.isNull()).map(VersionId::entry);
  }

  /** Returns the id of the upload to which an entry belongs, if any. */
  public static Optional<EntryId> idOf(ObjectEntry entry) {
    return switch (entry.kind()) {
      case UPLOAD -> Optional.of(entry.origin());
      case PART, MANIFEST, ABORT -> entry.attributes().get(ID).flatMap(Upload::parseId);
      default -> Optional.empty();
    };
  }

  /** Returns the metadata of the entry that ends an upload. */
  public static Metadata endOf(EntryId id) {
    return Attributes.of(EntryKind.ABORT).with(ID, id.toString()).applyTo(Metadata.NONE);
  }

  public static ObjectException notFound() {
    return new ObjectException(
        ObjectException.Reason.NO_SUCH_UPLOAD,
        "the key has no such upload: it may have been completed or aborted");
  }

  public EntryId id() {
    return start.origin();
  }

  public Instant initiated() {
    return Instant.ofEpochSecond(id().seconds());
  }

  /** Returns the attributes with which the upload was created. */
  public Attributes attributes() {
    return start.attributes().withoutOrigin();
  }

  /** Returns the attributes of an entry that belongs to this upload. */
  Attributes mark(EntryKind kind, Attributes attributes) {
    return attributes.withKind(kind).with(ID, id().toString());
  }
}
