package dev.ringo.model;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import dev.ringo.journal.ConfigSection;

/**
 * Maximum value sizes, in bytes.
 *
 * @param max limit for any value
 * @param inline limit for a value that is sent inline in a message; equals {@code max} without a
 *     disk
 */
public record ValueLimits(long max, int inline) {

  /** Largest value that a message can carry, in bytes. */
  public static final int MAX_INLINE = 1024 * 1024;

  /** Largest value that a blob's block list can describe, in bytes. */
  private static final long MAX_BLOB_BYTES = 1024L * 1024 * 1024;

  /**
   * Reads {@code ringo}.
   *
   * @throws ConfigException if a length is out of range
   */
  public static ValueLimits from(Config ringo) {
    boolean onDisk = ringo.getBoolean("store.on-disk");
    long max = within(ringo, "value.max", onDisk ? MAX_BLOB_BYTES : MAX_INLINE);
    long inline = within(ringo, "value.inline-max", MAX_INLINE);
    return new ValueLimits(max, (int) (onDisk ? Math.min(inline, max) : max));
  }

  /** Returns the limits of a member without replicas whose nodes are on disk. */
  public ValueLimits ofClient(Config ringo) {
    return new ValueLimits(
        Math.max(inline, within(ringo, "client.max-value-size", MAX_BLOB_BYTES)), inline);
  }

  private static long within(Config ringo, String key, long limit) {
    long value = ringo.getBytes(key);
    new ConfigSection(ringo, "ringo")
        .require(value >= 1 && value <= limit, key, "1 to " + limit + " bytes");
    return value;
  }
}
