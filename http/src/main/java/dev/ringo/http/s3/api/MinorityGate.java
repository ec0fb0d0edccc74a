package dev.ringo.http.s3.api;

import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.http.javadsl.model.HttpResponse;
import dev.ringo.client.RingoClient;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.exchange.S3Handler;
import dev.ringo.http.s3.exchange.S3Operation;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.model.Failure;
import dev.ringo.model.GetOptions;
import dev.ringo.retention.BucketRules;
import dev.ringo.ring.DomainName;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Passes requests to the {@link S3Api}. While this node is in a minority, it passes only reads,
 * which the node's own replicas then serve. Thread-safe.
 */
public final class MinorityGate implements S3Handler {

  private final RingoClient client;
  private final boolean allowsStaleReads;
  private final GatewayContext context;
  private final DiskEncryption encryption;

  /**
   * By whether they read only local replicas. Created on first use, as many gateways never serve
   * S3.
   */
  private final Map<Boolean, S3Api> apis = new ConcurrentHashMap<>();

  public MinorityGate(GatewayContext context, boolean allowsStaleReads, boolean hasEncryptedDisks) {
    this.client = context.client();
    this.allowsStaleReads = allowsStaleReads;
    this.context = context;
    this.encryption = new DiskEncryption(hasEncryptedDisks);
  }

  private S3Api api(boolean isLocal) {
    return apis.computeIfAbsent(
        isLocal,
        any ->
            new S3Api(
                context,
                encryption,
                timeout ->
                    isLocal
                        ? GetOptions.within(timeout).allowingPartial()
                        : GetOptions.within(timeout)));
  }

  @Override
  public S3Operation route(S3Request request) {
    S3Operation operation = api(false).route(request);
    return new S3Operation(
        operation.name(),
        operation.permission(),
        operation.scope(),
        authorized -> serve(operation, authorized));
  }

  /** A minority has only its last image, as for tokens. */
  @Override
  public CompletionStage<BucketRules> rulesOf(DomainName bucket) {
    return api(client.isInMinority()).rulesOf(bucket);
  }

  private CompletionStage<HttpResponse> serve(S3Operation operation, S3Request request) {
    if (client.isInMinority()) {
      return serveLocally(request);
    }
    return operation
        .action()
        .apply(request)
        .exceptionallyCompose(
            failure ->
                request.isRead() && client.isInMinority()
                    ? serveLocally(request)
                    : failedFuture(failure));
  }

  private CompletionStage<HttpResponse> serveLocally(S3Request request) {
    boolean mayBeStale =
        allowsStaleReads || request.header("ringo-read").filter("any"::equals).isPresent();
    if (!request.isRead() || !(mayBeStale || readsImmutableData(request))) {
      return failedFuture(S3Exception.of(Failure.NO_MAJORITY));
    }
    return api(true)
        .route(request)
        .action()
        .apply(request)
        .thenApply(reply -> reply.addHeader(Replies.STALE))
        .exceptionallyCompose(
            failure ->
                failedFuture(
                    needsMajority(failure) ? S3Exception.of(Failure.NO_MAJORITY) : failure));
  }

  /** Each put without versioning replaces the version "null". */
  private static boolean readsImmutableData(S3Request request) {
    return switch (S3Route.of(request)) {
      case GET_OBJECT, HEAD_OBJECT, GET_OBJECT_ATTRIBUTES ->
          request
              .parameter("versionId")
              .filter(id -> !id.isEmpty() && !id.equals("null"))
              .isPresent();
      case HEAD_BUCKET, GET_BUCKET_LOCATION -> true;
      default -> false;
    };
  }

  private static boolean needsMajority(Throwable failure) {
    return S3Exception.causing(failure)
        .filter(
            known -> known.error().status() == 404 || known.error() == S3Error.SERVICE_UNAVAILABLE)
        .isPresent();
  }
}
