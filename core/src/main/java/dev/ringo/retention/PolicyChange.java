package dev.ringo.retention;

import dev.ringo.replication.LogPosition;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;

/** A change to one rule of a domain's {@link RetentionPolicy}. */
public record PolicyChange(String rule, long value) {

  static final String KEEP = "keep";
  static final String KEEP_SIZE = "keep-size";
  static final String LOCK = "lock";
  static final String COMPLIANCE = "compliance";
  static final String HOLD = "hold ";
  static final String FIRST = "first";
  static final String CHUNK = "chunk ";

  /** Prefix of the rules that describe a domain as a bucket. */
  public static final String BUCKET = "bucket ";

  /** Prefix of a bucket's encoded tags. Only the register with the highest value is kept. */
  public static final String BUCKET_TAGS = BUCKET + "tags ";

  /** Marks a domain that the S3 API has created or changed. */
  public static final PolicyChange MARK_BUCKET = new PolicyChange(BUCKET + "used", 1);

  /** The rules for which 0 means unlimited. */
  static final List<String> LIMITS = List.of(KEEP, KEEP_SIZE);

  /**
   * Enables S3's object lock, for good. Any version may then be locked, so nothing expires, and the
   * domain can be deleted only when it is empty.
   */
  public static final PolicyChange OBJECT_LOCK = new PolicyChange("object lock", 1);

  /** The number of recently expired chunks whose last log position is recorded. */
  private static final int EXPIRED_LOGS = 64;

  /** How far ahead a compliance lock may end. It cannot be shortened, so a typo is permanent. */
  public static final int MAX_COMPLIANCE_YEARS = 100;

  /**
   * The epoch second of the newest entry that has expired in the chunks before {@link
   * #SEEN_BEFORE}.
   */
  static final String SEEN_SECOND = "seen second";

  static final String SEEN_BEFORE = "seen before";

  /** The chunk (high 32 bits) and the index after the last entry that has expired. */
  static final String EXPIRED_END = "expired end";

  /**
   * Prefix of a per-chunk register: the epoch second of the newest entry in the replicas that
   * reinstated the chunk.
   */
  static final String NEWEST = "newest ";

  /**
   * Sets the minimum retention time, truncated to seconds; zero means unlimited. Values expire soon
   * afterwards.
   */
  public static PolicyChange retentionTime(Duration time) {
    return new PolicyChange(KEEP, time.toSeconds());
  }

  /** Keeps at most this number of bytes of keys and values; 0 for no limit. */
  public static PolicyChange retentionBytes(long bytes) {
    return new PolicyChange(KEEP_SIZE, bytes);
  }

  /** Locks a domain until a time. A later change to a time that has passed lifts the lock. */
  public static PolicyChange lock(Instant until) {
    return new PolicyChange(LOCK, until.getEpochSecond());
  }

  /** Locks a domain until a time. The lock cannot be lifted or shortened. */
  public static PolicyChange complianceLock(Instant until) {
    return new PolicyChange(COMPLIANCE, until.getEpochSecond());
  }

  /** Puts a key under a legal hold, or releases it. */
  public static PolicyChange hold(byte[] key, boolean isHeld) {
    return new PolicyChange(HOLD + new String(key, StandardCharsets.ISO_8859_1), isHeld ? 1 : 0);
  }

  /** Expires all chunks before the given one. */
  public static PolicyChange first(long chunk) {
    return new PolicyChange(FIRST, chunk);
  }

  /** Records that an expiring chunk has no user entries from an index on. */
  public static PolicyChange expiredEnd(long chunk, long index) {
    return new PolicyChange(EXPIRED_END, (chunk << Integer.SIZE) + index);
  }

  /** Toggles whether an expired chunk is retained; see {@link RetentionPolicy#decisions}. */
  static PolicyChange chunk(long chunk, long decisions) {
    return new PolicyChange(CHUNK + chunk, decisions);
  }

  /** Whether no change can lower the value of the rule. */
  boolean onlyGrows() {
    return List.of(COMPLIANCE, FIRST, SEEN_SECOND, SEEN_BEFORE, EXPIRED_END).contains(rule)
        || rule.startsWith(BUCKET_TAGS)
        || equals(MARK_BUCKET)
        || rule.startsWith(CHUNK)
        || rule.equals(OBJECT_LOCK.rule())
        || isHighWaterMark()
        || rule.startsWith(NEWEST);
  }

  /** Whether the rule keeps its highest value, and setting a lower one is no error. */
  boolean isHighWaterMark() {
    return rule.startsWith(WriteFence.PREFIX);
  }

  /** Records the end of an expiring chunk's log: a hash of chunk and epoch, and the index. */
  public static PolicyChange expiredLog(long chunk, LogPosition last) {
    long hash = Long.hashCode(31 * (31 * chunk + last.epoch().number()) + last.epoch().claimant());
    return new PolicyChange("log " + chunk % EXPIRED_LOGS, (hash << Integer.SIZE) + last.index());
  }

  /** Whether users can weaken a rule, or the rule of a marker. */
  static boolean canWeaken(String rule) {
    return rule.startsWith(KEEP) || rule.startsWith(LOCK) || rule.startsWith(HOLD);
  }

  boolean setsLimit() {
    return LIMITS.contains(rule);
  }

  /** Whether this change sets a lock under which the {@link ReplicaCount} cannot be lowered. */
  boolean protectsReplicas() {
    return protects() && (equals(OBJECT_LOCK) || rule.equals(COMPLIANCE));
  }

  /** Whether this change sets a lock or a hold. */
  public boolean protects() {
    return value > 0
        && (equals(OBJECT_LOCK)
            || rule.equals(LOCK)
            || rule.equals(COMPLIANCE)
            || rule.startsWith(HOLD));
  }

  /** Whether this is a compliance lock of more than {@link #MAX_COMPLIANCE_YEARS}. */
  public boolean locksTooLong(Instant now) {
    return rule.equals(COMPLIANCE)
        && value > now.atOffset(ZoneOffset.UTC).plusYears(MAX_COMPLIANCE_YEARS).toEpochSecond();
  }
}
