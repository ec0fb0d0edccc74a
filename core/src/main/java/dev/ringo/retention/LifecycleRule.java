package dev.ringo.retention;

import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.pcollections.PSortedMap;

/**
 * When some of a bucket's versions and uploads expire, as in S3. A number of 0 is not set.
 *
 * @param uploadDays after its start, when a multipart upload is aborted
 */
public record LifecycleRule(
    String id,
    boolean isEnabled,
    Filter filter,
    Current current,
    Noncurrent noncurrent,
    int uploadDays) {

  /**
   * The conditions that a version must all meet. Sizes are in bytes.
   *
   * @param isBarePrefix whether it was written in S3's older form, which clients expect back
   */
  public record Filter(
      String prefix,
      PSortedMap<String, String> tags,
      Optional<Long> largerThan,
      Optional<Long> smallerThan,
      boolean isBarePrefix) {

    public boolean matches(String key, Map<String, String> itsTags, long size) {
      return key.startsWith(prefix)
          && itsTags.entrySet().containsAll(tags.entrySet())
          && size > largerThan.orElse(-1L)
          && size < smallerThan.orElse(Long.MAX_VALUE);
    }
  }

  /**
   * When an object is deleted: some days after its put, or from a date on.
   *
   * @param removesMarkers whether a delete marker goes as soon as it is its key's only version
   */
  public record Current(int days, Optional<Instant> date, boolean removesMarkers) {
    public static final Current NEVER = new Current(0, Optional.empty(), false);
  }

  /**
   * When a version is removed: some days after its successor's put, unless it is among the newest
   * noncurrent ones.
   */
  public record Noncurrent(int days, int kept) {
    public static final Noncurrent NEVER = new Noncurrent(0, 0);
  }
}
