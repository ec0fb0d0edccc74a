package dev.ringo.catalog;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;

/** A change of one of a domain's {@link DomainRules}. */
public record RuleChange(String rule, long value) {

  static final String KEEP = "keep";
  static final String KEEP_SIZE = "keep-size";
  static final String LOCK = "lock";
  static final String COMPLIANCE = "compliance";
  static final String HOLD = "hold ";
  static final String FIRST = "first";
  static final String CHUNK = "chunk ";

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
  static RuleChange first(long chunk) {
    return new RuleChange(FIRST, chunk);
  }

  /** Decides again whether an expired chunk stays; see {@link DomainRules#decisions}. */
  static RuleChange chunk(long chunk, long decisions) {
    return new RuleChange(CHUNK + chunk, decisions);
  }

  /** Whether no change can lower the value of the rule. */
  boolean onlyGrows() {
    return rule.equals(COMPLIANCE) || rule.equals(FIRST) || rule.startsWith(CHUNK);
  }
}
