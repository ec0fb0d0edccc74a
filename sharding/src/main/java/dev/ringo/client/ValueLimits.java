package dev.ringo.client;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import dev.ringo.journal.ConfigSection;

/**
 * The largest sizes of values, in bytes.
 *
 * @param max of any value
 * @param inline of a value that is sent in a message; equals {@code max} without a disk
 */
public record ValueLimits(long max, int inline) {

  /** Largest value that a message can carry, in bytes. */
  public static final int MOST_INLINE = 1024 * 1024;

  /** Largest value that the list of its blocks can describe, in bytes. */
  private static final long MOST = 1024L * 1024 * 1024;

  /**
   * Reads {@code ringo}.
   *
   * @throws ConfigException if a length is out of range
   */
  public static ValueLimits from(Config ringo) {
    boolean onDisk = ringo.getBoolean("store.on-disk");
    long max = within(ringo, "value.max", onDisk ? MOST : MOST_INLINE);
    long inline = within(ringo, "value.inline-max", MOST_INLINE);
    return new ValueLimits(max, (int) (onDisk ? Math.min(inline, max) : max));
  }

  private static long within(Config ringo, String key, long most) {
    long value = ringo.getBytes(key);
    new ConfigSection(ringo, "ringo")
        .require(value >= 1 && value <= most, key, "1 to " + most + " bytes");
    return value;
  }
}
