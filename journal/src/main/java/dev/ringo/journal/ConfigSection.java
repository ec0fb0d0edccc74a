package dev.ringo.journal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.time.Duration;

/**
 * A section of the configuration, whose errors say where an invalid setting is defined and which
 * values are allowed.
 *
 * @param path of the section
 */
public record ConfigSection(Config config, String path) {

  /** Throws a configuration error unless the setting is valid. */
  public void require(boolean isValid, String key, String allowed) {
    if (!isValid) {
      throw new ConfigException.BadValue(
          config.getValue(key).origin(),
          path + "." + key,
          "'" + config.getString(key) + "': expected " + allowed);
    }
  }

  public int atLeastOne(String key) {
    int value = config.getInt(key);
    require(value >= 1, key, "1 or more");
    return value;
  }

  /** Reads a duration of at least a millisecond. */
  public Duration positive(String key) {
    Duration value = config.getDuration(key);
    require(value.toMillis() >= 1, key, "1 ms or more");
    return value;
  }

  /** Reads a size in bytes, such as 64 MiB, or a share of the maximum heap, such as 8%. */
  public long bytesOrShare(String key) {
    String text = config.getString(key).strip();
    boolean isShare = text.endsWith("%");
    long heap = Runtime.getRuntime().maxMemory();
    long bytes = 0;
    try {
      bytes =
          isShare
              ? (long) (Double.parseDouble(text.substring(0, text.length() - 1)) / 100 * heap)
              : config.getBytes(key);
    } catch (NumberFormatException | ConfigException e) {
      // Falls through to the same error as a number out of range.
    }
    boolean fits = bytes >= 1 && (!isShare || bytes <= heap);
    require(fits, key, "a size such as 64 MiB, or a share of the heap from 1% to 100%");
    return bytes;
  }
}
