package dev.ringo.objects;

import java.time.Instant;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The S3 event of a committed entry. It depends on nothing else, so a repeated event is identical.
 * Pure.
 *
 * @param name one of {@link #NAMES}
 */
public record ObjectEvent(String name, ObjectEntry entry) {

  private static final String PUT = "s3:ObjectCreated:Put";
  private static final String COMPLETE = "s3:ObjectCreated:CompleteMultipartUpload";
  private static final String DELETE = "s3:ObjectRemoved:Delete";
  private static final String MARK = "s3:ObjectRemoved:DeleteMarkerCreated";

  /** The names of all events. As in MinIO, they keep their prefix in a record. */
  public static final List<String> NAMES = List.of(PUT, COMPLETE, DELETE, MARK);

  /** Returns the event of an entry; empty unless it adds or removes a version. */
  public static Optional<ObjectEvent> of(ObjectEntry entry) {
    Optional<String> name =
        switch (entry.kind()) {
          case VALUE -> Optional.of(PUT);
          // A large put is stored in parts too, but its entity tag does not count them.
          case MANIFEST ->
              Optional.of(new ObjectVersion(entry).etag().contains("-") ? COMPLETE : PUT);
          case MARKER -> Optional.of(MARK);
          case REMOVAL, DELETION -> Optional.of(DELETE);
          case UPDATE, PART, UPLOAD, ABORT -> Optional.empty();
        };
    return name.map(it -> new ObjectEvent(it, entry));
  }

  /**
   * Returns the JSON fields of the record, as in "Event message structure" of the Amazon S3 User
   * Guide. Those about the request are omitted, since the log does not have them.
   *
   * @param key as the record is to show it
   * @param position of the entry in the log, which becomes the sequencer
   */
  public Map<String, Object> toRecord(String bucket, String key, long position) {
    Map<String, Object> object = new LinkedHashMap<>();
    object.put("key", key);
    if (entry.kind().hasContent()) {
      ObjectVersion version = new ObjectVersion(entry);
      object.put("size", version.size());
      object.put("eTag", version.etag());
    }
    versionId().ifPresent(id -> object.put("versionId", id.toString()));
    object.put("sequencer", HexFormat.of().withUpperCase().toHexDigits(position));
    String time = Instant.ofEpochSecond(entry.id().seconds()).toString().replace("Z", ".000Z");
    return Map.of(
        "eventVersion",
        "2.1",
        "eventSource",
        "aws:s3",
        "eventTime",
        time,
        "eventName",
        name,
        "s3",
        Map.of(
            "s3SchemaVersion",
            "1.0",
            "bucket",
            Map.of("name", bucket, "arn", "arn:aws:s3:::" + bucket),
            "object",
            object));
  }

  private Optional<VersionId> versionId() {
    if (entry.kind().isVersion()) {
      return Optional.of(new ObjectVersion(entry).id()).filter(id -> !id.isNull());
    }
    return entry
        .attributes()
        .target()
        .map(id -> entry.attributes().isNullVersion() ? VersionId.NULL : new VersionId(id));
  }
}
