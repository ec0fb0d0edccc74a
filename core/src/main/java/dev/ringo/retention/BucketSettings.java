package dev.ringo.retention;

import dev.ringo.format.CodecTag;
import java.time.Instant;
import java.util.Optional;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The settings of a domain as an S3 bucket.
 *
 * @param created when the S3 API created the domain; 1970 for a domain of the native API
 * @param defaultRetention encoded as in the attributes of a version; 0 for none
 */
public record BucketSettings(
    PSortedSet<Flag> flags,
    Instant created,
    Optional<String> region,
    VersioningStatus versioning,
    PSortedMap<String, String> tags,
    long defaultRetention,
    BucketRules rules) {

  /**
   * A property that is never unset. It is announced once the leases from before it have expired.
   */
  public enum Flag {
    @CodecTag(0)
    USED,
    @CodecTag(1)
    USED_ANNOUNCED,
    @CodecTag(2)
    REMOVALS,
    @CodecTag(3)
    REMOVALS_ANNOUNCED,
    @CodecTag(4)
    OBJECT_LOCK
  }

  /** The versioning that was last configured. */
  public enum VersioningStatus {
    @CodecTag(0)
    UNSET,
    @CodecTag(1)
    SUSPENDED,
    @CodecTag(2)
    ENABLED
  }

  static final BucketSettings NONE =
      new BucketSettings(
          TreePSet.empty(),
          Instant.EPOCH,
          Optional.empty(),
          VersioningStatus.UNSET,
          TreePMap.empty(),
          0,
          BucketRules.NONE);

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  BucketSettings withFlag(Flag value) {
    return new BucketSettings(
        flags.plus(value), created, region, versioning, tags, defaultRetention, rules);
  }

  BucketSettings withCreated(Instant value) {
    return new BucketSettings(flags, value, region, versioning, tags, defaultRetention, rules);
  }

  BucketSettings withRegion(String value) {
    return new BucketSettings(
        flags, created, Optional.of(value), versioning, tags, defaultRetention, rules);
  }

  BucketSettings withVersioning(VersioningStatus value) {
    return new BucketSettings(flags, created, region, value, tags, defaultRetention, rules);
  }

  BucketSettings withTags(PSortedMap<String, String> value) {
    return new BucketSettings(flags, created, region, versioning, value, defaultRetention, rules);
  }

  BucketSettings withDefaultRetention(long encoded) {
    return new BucketSettings(flags, created, region, versioning, tags, encoded, rules);
  }

  BucketSettings withRules(BucketRules value) {
    return new BucketSettings(flags, created, region, versioning, tags, defaultRetention, value);
  }
}
