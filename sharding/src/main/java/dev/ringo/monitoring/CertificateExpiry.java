package dev.ringo.monitoring;

import dev.ringo.ring.NodeName;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * When a node's certificate or one of its issuers expires.
 *
 * @param secondsLeft by the node's clock; negative once it has expired
 */
public record CertificateExpiry(String node, Instant time, long secondsLeft) {

  /** The remaining validity below which the health and the log warn. */
  public static final Duration WARN_BEFORE = Duration.ofDays(14);

  static CertificateExpiry of(NodeName node, Instant time, Instant now) {
    return new CertificateExpiry(node.toString(), time, Duration.between(now, time).toSeconds());
  }

  boolean hasPassed() {
    return secondsLeft < 0;
  }

  /** Returns a sentence if the certificate has to be replaced soon or now. */
  Optional<String> warning() {
    return Optional.of(
            "The certificate of %s %s at %s."
                .formatted(node, hasPassed() ? "expired" : "expires", time))
        .filter(text -> secondsLeft < WARN_BEFORE.toSeconds());
  }
}
