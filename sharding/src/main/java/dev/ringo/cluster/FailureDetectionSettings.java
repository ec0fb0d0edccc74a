package dev.ringo.cluster;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * How process exits are detected.
 *
 * @param attempts consecutive refused connections that prove an exit
 * @param interval the delay between these attempts
 * @param maxWatched the most members that one node monitors
 */
record FailureDetectionSettings(
    boolean isEnabled, int attempts, Duration interval, Duration connectTimeout, int maxWatched) {

  private static final int ATTEMPTS = 3;
  private static final Duration INTERVAL = Duration.ofMillis(10);
  private static final int MAX_WATCHED = 9;

  /** Some kernels give up after a second, which must not look like a refusal. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(500);

  static FailureDetectionSettings from(Config config) {
    return new FailureDetectionSettings(
        config.getBoolean("ringo.failure-detection.detect-process-exit") && listensOnTcp(config),
        ATTEMPTS,
        INTERVAL,
        CONNECT_TIMEOUT,
        MAX_WATCHED);
  }

  /** Whether members listen on a TCP port, which is not the case with Aeron. */
  private static boolean listensOnTcp(Config config) {
    String artery = "akka.remote.artery.";
    return config.hasPath(artery + "transport")
        && config.getBoolean(artery + "enabled")
        && config.getString(artery + "transport").endsWith("tcp");
  }
}
