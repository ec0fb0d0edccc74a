package dev.ringo.node.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ringo.node.cli.CommandFailure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.EncodingType;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;

/**
 * Reads the versions of a bucket key by key. It holds one page, and the versions of one key. Not
 * thread-safe.
 */
final class VersionListing {

  /** The order of S3's listings. */
  static final Comparator<String> KEY_ORDER =
      Comparator.comparing(key -> key.getBytes(UTF_8), Arrays::compareUnsigned);

  private final Iterator<List<ListedVersion>> pages;
  private final NavigableMap<String, List<ListedVersion>> keys = new TreeMap<>(KEY_ORDER);
  private String lastTaken = "";

  /** Without versioning, it lists objects, as some stores cannot list versions. */
  VersionListing(S3Client s3, String bucket, boolean isVersioned) {
    this.pages =
        isVersioned
            ? s3
                .listObjectVersionsPaginator(it -> it.bucket(bucket).encodingType(EncodingType.URL))
                .stream()
                .map(VersionListing::versionsIn)
                .iterator()
            : s3
                .listObjectsV2Paginator(it -> it.bucket(bucket).encodingType(EncodingType.URL))
                .stream()
                .map(
                    page ->
                        page.contents().stream()
                            .map(
                                it ->
                                    new ListedVersion(
                                        it.key(),
                                        "",
                                        it.lastModified(),
                                        it.size(),
                                        it.eTag(),
                                        true))
                            .toList())
                .iterator();
  }

  private static List<ListedVersion> versionsIn(ListObjectVersionsResponse page) {
    return Stream.concat(
            page.versions().stream()
                .map(
                    it ->
                        new ListedVersion(
                            it.key(),
                            it.versionId(),
                            it.lastModified(),
                            it.size(),
                            it.eTag(),
                            it.isLatest())),
            page.deleteMarkers().stream()
                .map(
                    it ->
                        new ListedVersion(
                            it.key(), it.versionId(), it.lastModified(), 0, "", it.isLatest())))
        .toList();
  }

  Optional<String> nextKey() {
    // The last key of a page may continue on the next.
    while (keys.size() < 2 && pages.hasNext()) {
      pages.next().forEach(it -> keys.computeIfAbsent(it.key(), any -> new ArrayList<>()).add(it));
    }
    if (!keys.headMap(lastTaken, true).isEmpty()) {
      throw CommandFailure.failed(
          "the listing is not sorted at the key '"
              + keys.firstKey()
              + "', so it cannot be compared");
    }
    return keys.keySet().stream().findFirst();
  }

  /** Returns the versions of a key up to {@link #nextKey}, oldest first. */
  List<ListedVersion> take(String key) {
    List<ListedVersion> versions = Objects.requireNonNullElseGet(keys.remove(key), ArrayList::new);
    lastTaken = key;
    Collections.reverse(versions);
    versions.sort(ListedVersion.OLDEST_FIRST);
    return versions;
  }
}
