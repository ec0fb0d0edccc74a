package dev.ringo.cluster;

import com.typesafe.config.Config;
import java.util.List;
import org.slf4j.Logger;

/**
 * Settings of the previous release that are ignored, so that an upgrade needs no change to them.
 */
public final class RemovedSettings {

  /** The full paths of the settings. */
  public static final List<String> KEYS =
      List.of("ringo.client.keycache-keys", "ringo.replication.reconciliations-per-second");

  private RemovedSettings() {}

  /** Logs a warning for each of these settings in a configuration. */
  public static void warn(Config config, Logger log) {
    KEYS.stream()
        .filter(config::hasPath)
        .forEach(key -> log.warn("The setting {} has been removed and is ignored", key));
  }
}
