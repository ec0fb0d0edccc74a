package dev.ringo.node.s3;

import java.time.Instant;
import java.util.Comparator;

/**
 * A version in the listing of a bucket.
 *
 * @param id an empty string in a bucket without versioning
 * @param etag without quotes; an empty string for a delete marker
 */
record ListedVersion(
    String key, String id, Instant modified, long size, String etag, boolean isLatest) {

  /** Orders the versions of a key by age. */
  static final Comparator<ListedVersion> OLDEST_FIRST =
      Comparator.comparing(ListedVersion::isLatest).thenComparing(ListedVersion::modified);

  ListedVersion {
    etag = etag.replace("\"", "");
  }

  boolean isMarker() {
    return etag.isEmpty();
  }

  /** Returns what a version has in common with its copy, which has another id. */
  String fingerprint() {
    return modified.getEpochSecond() + " " + size + " " + etag;
  }

  /** Returns the id as the SDK takes it: null in a bucket without versioning. */
  String idParameter() {
    return id.isEmpty() ? null : id;
  }

  String quotedEtag() {
    return '"' + etag + '"';
  }
}
