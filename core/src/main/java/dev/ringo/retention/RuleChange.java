package dev.ringo.retention;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** A change of one of a domain's {@link DomainRules}. */
public record RuleChange(String rule, long value) {

  static final String KEEP = "keep";
  static final String KEEP_SIZE = "keep-size";
  static final String LOCK = "lock";
  static final String COMPLIANCE = "compliance";
  static final String HOLD = "hold ";
  static final String FIRST = "first";
  static final String CHUNK = "chunk ";

  /** The second of the newest entry that has expired in the chunks before {@link #SEEN_BEFORE}. */
  static final String SEEN_SECOND = "seen second";

  static final String SEEN_BEFORE = "seen before";

  /** With a chunk's number: the second of the newest entry of the copies that made it stay. */
  static final String NEWEST = "newest ";

  /** Keeps values at least for a time, and not much longer; for good if it is zero. */
  public static RuleChange keep(Duration time) {
    return new RuleChange(KEEP, time.toSeconds());
  }

  /** Keeps at most this number of bytes of keys and values; 0 for no limit. */
  public static RuleChange keepSize(long bytes) {
    return new RuleChange(KEEP_SIZE, bytes);
  }

  /** Locks a domain until a time. A later change to a time that has passed lifts the lock. */
  public static RuleChange lock(Instant until) {
    return new RuleChange(LOCK, until.getEpochSecond());
  }

  /** Locks a domain until a time. The lock cannot be lifted or shortened. */
  public static RuleChange comply(Instant until) {
    return new RuleChange(COMPLIANCE, until.getEpochSecond());
  }

  /** Puts a key under a legal hold, or ends that. */
  public static RuleChange hold(byte[] key, boolean isHeld) {
    return new RuleChange(HOLD + new String(key, StandardCharsets.ISO_8859_1), isHeld ? 1 : 0);
  }

  /** Lets all chunks before one expire. */
  public static RuleChange first(long chunk) {
    return new RuleChange(FIRST, chunk);
  }

  /** Decides again whether an expired chunk stays; see {@link DomainRules#decisions}. */
  static RuleChange chunk(long chunk, long decisions) {
    return new RuleChange(CHUNK + chunk, decisions);
  }

  /** Whether no change can lower the value of the rule. */
  boolean onlyGrows() {
    return List.of(COMPLIANCE, FIRST, SEEN_SECOND, SEEN_BEFORE).contains(rule)
        || rule.startsWith(CHUNK)
        || rule.startsWith(NEWEST);
  }
}
