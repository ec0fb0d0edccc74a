package dev.ringo.retention;

import dev.ringo.format.CodecTag;
import java.time.Instant;
import java.util.List;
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
    Syntax syntax,
    Current current,
    Noncurrent noncurrent,
    int uploadDays) {

  /** Creates a rule that no document has spelled out. */
  public LifecycleRule(
      String id,
      boolean isEnabled,
      Filter filter,
      Current current,
      Noncurrent noncurrent,
      int uploadDays) {
    this(id, isEnabled, filter, new Syntax.Shortest(), current, noncurrent, uploadDays);
  }

  /**
   * Which of several equivalent forms a rule was written in. OpenTofu waits until it reads the same
   * one back. Release 0.1.0 stored only the first two.
   */
  public sealed interface Syntax {

    /** A {@code Filter} with only the elements that it needs. */
    @CodecTag(0)
    record Shortest() implements Syntax {}

    /** S3's older form: a {@code Prefix} without a {@code Filter}. */
    @CodecTag(1)
    record BarePrefix() implements Syntax {}

    /**
     * The form in a client's document.
     *
     * @param depth of the conditions: 0 in the rule, 1 in its {@code Filter}, 2 in its {@code And}
     * @param hasPrefix whether it has that element, even an empty one
     * @param tagOrder the keys of the filter's tags
     * @param hasMarkerFlag whether it has {@code ExpiredObjectDeleteMarker}, even if false
     */
    @CodecTag(2)
    record Exact(int depth, boolean hasPrefix, List<String> tagOrder, boolean hasMarkerFlag)
        implements Syntax {}
  }

  /** The conditions that a version must all meet. Sizes are in bytes. */
  public record Filter(
      String prefix,
      PSortedMap<String, String> tags,
      Optional<Long> largerThan,
      Optional<Long> smallerThan) {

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
