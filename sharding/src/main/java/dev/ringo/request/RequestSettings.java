package dev.ringo.request;

import com.typesafe.config.Config;
import java.time.Duration;

/** The settings under {@code ringo.client}, which {@code reference.conf} explains. */
public record RequestSettings(
    Duration attemptTimeout,
    Duration attemptTimeoutAfterLoss,
    Duration retryAfter,
    int batchBytes,
    long maxQueuedBytes,
    int maxOutstanding) {

  private static final Duration RETRY_BACKOFF = Duration.ofMillis(100);

  /** The target size of a batch of puts. At 128 KiB, the throughput of large values halves. */
  private static final int BATCH_BYTES = 640 << 10;

  /** Reads {@code ringo.client}. A batch takes at most half of the largest frame. */
  public static RequestSettings from(Config config) {
    Config client = config.getConfig("ringo.client");
    long frame = config.getBytes("akka.remote.artery.advanced.maximum-frame-size");
    return new RequestSettings(
        client.getDuration("attempt-timeout"),
        client.getDuration("failover-attempt-timeout"),
        RETRY_BACKOFF,
        (int) Math.min(BATCH_BYTES, frame / 2),
        client.getBytes("max-queued-bytes"),
        client.getInt("max-outstanding"));
  }
}
