package dev.ringo.cluster;

import com.typesafe.config.Config;
import dev.ringo.journal.ConfigSection;
import java.time.Duration;

/** The settings of {@code ringo.failure-detection}. */
record DeathSettings(
    boolean isOn, int attempts, Duration interval, Duration connectTimeout, int mostWatched) {

  private static final Duration LONGEST_INTERVAL = Duration.ofSeconds(10);

  /** Some kernels give up after a second, which must not look like a refusal. */
  private static final Duration LONGEST_CONNECT = Duration.ofMillis(900);

  static DeathSettings from(Config config) {
    String path = "ringo.failure-detection";
    ConfigSection detection = new ConfigSection(config.getConfig(path), path);
    return new DeathSettings(
        detection.config().getBoolean("detect-process-exit") && listensOnTcp(config),
        detection.atLeastOne("attempts"),
        upTo(LONGEST_INTERVAL, detection, "interval"),
        upTo(LONGEST_CONNECT, detection, "connect-timeout"),
        detection.atLeastOne("max-monitored-members"));
  }

  /** Whether members have a TCP port, as they have not with Aeron. */
  private static boolean listensOnTcp(Config config) {
    String artery = "akka.remote.artery.";
    return config.hasPath(artery + "transport")
        && config.getBoolean(artery + "enabled")
        && config.getString(artery + "transport").endsWith("tcp");
  }

  private static Duration upTo(Duration longest, ConfigSection detection, String key) {
    Duration value = detection.config().getDuration(key);
    boolean fits = value.toMillis() >= 1 && value.compareTo(longest) <= 0;
    detection.require(fits, key, "1 ms to " + longest.toMillis() + " ms");
    return value;
  }
}
