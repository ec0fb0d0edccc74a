package dev.ringo.http.gateway;

import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.http.gateway.data.DomainRequests;
import dev.ringo.http.gateway.data.MirrorRequests;
import dev.ringo.http.gateway.data.ProofRequests;
import dev.ringo.http.gateway.data.TableRequests;
import dev.ringo.http.management.BucketMetrics;
import dev.ringo.http.management.ClusterManagement;
import dev.ringo.http.s3.api.MinorityGate;
import dev.ringo.http.s3.exchange.S3Handler;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The handlers that take memory from the budgets, once for each token. They see only its share, so
 * none of them can forget whom to charge. Thread-safe.
 */
final class TokenShares {

  /** Handlers have no state, so they can be dropped at any time. */
  private static final int MAX_CACHED = 1000;

  record Handlers(
      Uploads uploads,
      DomainRequests domains,
      MirrorRequests mirrors,
      TableRequests tables,
      ProofRequests proofs,
      ClusterManagement management,
      S3Handler s3) {}

  private final GatewayContext whole;
  private final BucketMetrics metrics;
  private final S3Settings s3;
  private final Map<String, Handlers> byToken = new ConcurrentHashMap<>();

  TokenShares(GatewayContext whole, BucketMetrics metrics, S3Settings s3) {
    this.whole = whole;
    this.metrics = metrics;
    this.s3 = s3;
  }

  /** Returns the handlers for a token's name, which is empty while tokens are off. */
  Handlers of(String token) {
    Handlers cached = byToken.get(token);
    if (cached != null) {
      return cached;
    } else if (byToken.size() >= MAX_CACHED) {
      byToken.clear();
    }
    return byToken.computeIfAbsent(token, this::create);
  }

  private Handlers create(String token) {
    GatewayContext context = token.isEmpty() ? whole : whole.with(whole.budgets().shareOf(token));
    return new Handlers(
        new Uploads(context),
        new DomainRequests(context, metrics::requestsFor),
        new MirrorRequests(context),
        new TableRequests(context),
        new ProofRequests(context.proofs(), context.budgets().replies()),
        new ClusterManagement(context),
        new MinorityGate(context, s3.allowsStaleReads(), s3.hasEncryptedDisks()));
  }
}
