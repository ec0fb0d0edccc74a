package dev.ringo.job;

import com.typesafe.config.Config;
import dev.ringo.journal.ConfigSection;
import java.time.Duration;

/** The settings of {@code ringo.jobs}. */
record JobSettings(Duration failingAfter, Duration stalledAfter) {

  static JobSettings from(Config config) {
    ConfigSection jobs = new ConfigSection(config.getConfig("ringo.jobs"), "ringo.jobs");
    return new JobSettings(jobs.positive("failing-after"), jobs.positive("stalled-after"));
  }
}
