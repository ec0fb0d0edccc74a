package dev.ringo.cluster;

import com.typesafe.config.Config;
import dev.ringo.journal.ConfigSection;
import java.time.Duration;

/** The settings of {@code ringo.failure-detection}. */
record FailureDetectionSettings(
    boolean isEnabled, int attempts, Duration interval, Duration connectTimeout, int maxWatched) {

  private static final Duration MAX_INTERVAL = Duration.ofSeconds(10);

  /** Some kernels give up after a second, which must not look like a refusal. */
  private static final Duration MAX_CONNECT_TIMEOUT = Duration.ofMillis(900);

  static FailureDetectionSettings from(Config config) {
    String path = "ringo.failure-detection";
    ConfigSection detection = new ConfigSection(config.getConfig(path), path);
    return new FailureDetectionSettings(
        detection.config().getBoolean("detect-process-exit") && listensOnTcp(config),
        detection.atLeastOne("attempts"),
        upTo(MAX_INTERVAL, detection, "interval"),
        upTo(MAX_CONNECT_TIMEOUT, detection, "connect-timeout"),
        detection.atLeastOne("max-monitored-members"));
  }

  /** Whether members listen on a TCP port, which is not the case with Aeron. */
  private static boolean listensOnTcp(Config config) {
    String artery = "akka.remote.artery.";
    return config.hasPath(artery + "transport")
        && config.getBoolean(artery + "enabled")
        && config.getString(artery + "transport").endsWith("tcp");
  }

  private static Duration upTo(Duration max, ConfigSection detection, String key) {
    Duration value = detection.config().getDuration(key);
    boolean fits = value.toMillis() >= 1 && value.compareTo(max) <= 0;
    detection.require(fits, key, "1 ms to " + max.toMillis() + " ms");
    return value;
  }
}
