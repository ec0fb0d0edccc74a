package dev.ringo.maintenance.repair;

import com.typesafe.config.Config;
import dev.ringo.journal.ConfigSection;
import java.time.Duration;

/** The settings of {@code ringo.scrub}. */
public record ScrubSettings(Duration period, long bytesPerSecond, Duration fileCheckPeriod) {

  private static final long MIN_BYTES = 64 * 1024;

  static ScrubSettings from(Config ringo) {
    Config scrub = ringo.getConfig("scrub");
    ConfigSection section = new ConfigSection(scrub, "ringo.scrub");
    Duration period = scrub.getDuration("period");
    section.require(period.toMinutes() >= 1, "period", "1 minute or more");
    long bytes = scrub.getBytes("bytes-per-second");
    section.require(bytes >= MIN_BYTES, "bytes-per-second", "64 KiB or more");
    return new ScrubSettings(period, bytes, section.positive("file-check-period"));
  }
}
