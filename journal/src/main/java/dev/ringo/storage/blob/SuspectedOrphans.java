package dev.ringo.storage.blob;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The blobs that were found without an entry, and have not been used since. Hard links share their
 * time, so that of an orphaned link never gets old while its source is being copied. Forgetting a
 * blob here only delays its deletion. Not thread-safe.
 */
final class SuspectedOrphans {

  private static final int MAX_BLOBS = 10_000;

  /** By then, a blob has been deleted, or its entry has been found. */
  private static final Duration LIFETIME = Duration.ofDays(1);

  private final Map<Path, Instant> since = new HashMap<>();

  void add(Path file, Instant now) {
    if (since.size() < MAX_BLOBS) {
      since.putIfAbsent(BlobFiles.wholeOf(file), now);
    }
  }

  /** Records a use of any file of a blob. */
  void remove(Path file) {
    if (!since.isEmpty()) {
      since.remove(BlobFiles.wholeOf(file));
    }
  }

  Optional<Instant> unusedSince(Path file) {
    return Optional.ofNullable(since.get(BlobFiles.wholeOf(file)));
  }

  void expire(Instant now) {
    since.values().removeIf(it -> it.plus(LIFETIME).isBefore(now));
  }
}
