package dev.ringo.monitoring;

import dev.ringo.ring.NodeName;
import dev.ringo.rpc.tls.Certificates;
import dev.ringo.rpc.tls.PublicCertificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * When a node's certificate or one of its issuers expires.
 *
 * @param isPublic whether it is the certificate of {@code ringo.http.tls}
 * @param secondsLeft by the node's clock; negative once it has expired
 */
public record CertificateExpiry(String node, boolean isPublic, Instant time, long secondsLeft) {

  /** The remaining validity below which the health and the log warn. */
  public static final Duration WARN_BEFORE = Duration.ofDays(14);

  /** Returns the earlier expiry of a node's own certificate and its public one. */
  static CertificateExpiry of(
      NodeName node, Certificates own, Optional<PublicCertificate> external) {
    Optional<Instant> earlier =
        external.map(PublicCertificate::expiry).filter(own.expiry()::isAfter);
    Instant time = earlier.orElseGet(own::expiry);
    long left = Duration.between(Instant.now(), time).toSeconds();
    return new CertificateExpiry(node.toString(), earlier.isPresent(), time, left);
  }

  boolean hasPassed() {
    return secondsLeft < 0;
  }

  /** Returns a sentence if the certificate has to be replaced soon or now. */
  Optional<String> warning() {
    return Optional.of(
            "The %scertificate of %s %s at %s."
                .formatted(
                    isPublic ? "public " : "", node, hasPassed() ? "expired" : "expires", time))
        .filter(text -> secondsLeft < WARN_BEFORE.toSeconds());
  }
}
