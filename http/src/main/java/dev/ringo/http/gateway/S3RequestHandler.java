package dev.ringo.http.gateway;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import dev.ringo.http.auth.AccessKeys;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.GatewayContext;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.exchange.Refusal;
import dev.ringo.http.exchange.RequestId;
import dev.ringo.http.exchange.StreamedBody;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.http.exchange.VerbatimHeader;
import dev.ringo.http.management.Metrics;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.exchange.S3Handler;
import dev.ringo.http.s3.exchange.S3Operation;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.signing.RequestHead;
import dev.ringo.http.s3.signing.SignatureV4;
import dev.ringo.http.s3.signing.VerifiedBody;
import io.opentelemetry.api.trace.Span;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handler of the S3 port. Authenticates and authorizes each request before its body is read.
 */
final class S3RequestHandler {

  private static final Logger LOG = LoggerFactory.getLogger(S3RequestHandler.class);
  private static final Pattern IP_ADDRESS = Pattern.compile("[\\d.]+|\\[.*]");

  private final GatewayContext context;
  private final List<String> hosts;
  private final AccessKeys keys;
  private final Metrics metrics;
  private final S3Handler api;
  private final Uploads uploads;

  S3RequestHandler(
      GatewayContext context,
      S3Settings settings,
      AccessKeys keys,
      Metrics metrics,
      S3Handler api) {
    this.context = context;
    this.hosts = settings.hosts();
    this.keys = keys;
    this.metrics = metrics;
    this.api = api;
    this.uploads = new Uploads(context);
  }

  /** Handles a request. Never throws, and the returned stage never fails. */
  CompletionStage<HttpResponse> handle(HttpRequest request) {
    Exchange exchange = new Exchange(request);
    return CompletableFuture.completedFuture(request.getAttribute(RawHeads.ATTRIBUTE))
        .thenCompose(head -> exchange.authenticate(RequestHead.parse(head.orElseThrow())))
        .exceptionally(exchange::error)
        .thenCompose(exchange::finish);
  }

  /** Without tokens, a web page of another site could make up a presigned URL. */
  private void refuseOtherSites(RequestHead head) {
    String host = head.hostName();
    if (!context.names().isKnown(host)
        && !IP_ADDRESS.matcher(host).matches()
        && head.endpoint(hosts).isEmpty()) {
      throw S3Error.ACCESS_DENIED.exception(
          "This node is not known as " + host + ". Add the name to ringo.http.s3.hosts.");
    } else if (!head.isRead() && Call.isCrossSite(head::header)) {
      throw S3Error.ACCESS_DENIED.exception(
          "Cross-site writes are not allowed while tokens are off.");
    }
  }

  /** One request, and what is known about it so far. Its steps run one after the other. */
  private final class Exchange {

    private final long begin = System.nanoTime();
    private final HttpRequest http;
    private RequestId id = RequestId.of(name -> Optional.empty());
    private String method = "";
    private String route = "s3";
    private Span span = Span.getInvalid();
    private Optional<VerifiedBody> body = Optional.empty();

    Exchange(HttpRequest http) {
      this.http = http;
    }

    CompletionStage<HttpResponse> authenticate(RequestHead head) {
      id = RequestId.of(head::header);
      method = head.method();

      SignatureV4 signature = SignatureV4.of(head);
      signature.checkTime(Instant.now());
      return keys.admit(http, signature.keyId(), signature::isMadeWith, context.timeouts().put())
          .thenCompose(grant -> execute(request(head, signature, grant), grant));
    }

    private S3Request request(RequestHead head, SignatureV4 signature, AccessKeys.Grant grant) {
      Map<String, String> headers = head.effectiveHeaders();
      if (grant.secret().isEmpty()) {
        refuseOtherSites(head);
      } else if (!headers.getOrDefault("x-amz-security-token", "").isEmpty()) {
        throw S3Error.INVALID_TOKEN.exception(
            "Session tokens are not supported: unset AWS_SESSION_TOKEN.");
      }
      HttpRequest metered = http.addAttribute(StreamedBody.METER, grant.bodyMeter());
      body =
          Optional.of(
              new VerifiedBody(
                  uploads, metered, headers, () -> grant.secret().map(signature::chain)));
      return head.toRequest(hosts, grant.caller(), body.get());
    }

    private CompletionStage<HttpResponse> execute(S3Request request, AccessKeys.Grant grant) {
      S3Operation operation = api.route(request);
      route = "s3:" + operation.name();
      span = Tracing.begin(request, route);
      operation.permission().ifPresent(permission -> request.require(permission, request.domain()));
      return CompletableFuture.completedFuture(request)
          .thenCompose(operation.action())
          .exceptionally(this::error)
          .thenApply(
              answer -> {
                HttpResponse reply =
                    answer
                        .getAttribute(Refusal.ATTRIBUTE)
                        .map(S3Exception::of)
                        .map(this::error)
                        .orElse(answer);
                if (grant.secret().isPresent() && isAudited(request, operation)) {
                  grant.audit(route, request.bucket(), reply);
                }
                return isHead() ? reply : grant.replyMeter().apply(reply);
              });
    }

    private boolean isAudited(S3Request request, S3Operation operation) {
      return !isHead()
          && !method.equals("GET")
          && (operation.permission().equals(Optional.of(Permission.ADMIN))
              || request.parameter("legal-hold").isPresent()
              || (request.header("x-amz-bypass-governance-retention").isPresent()
                  && request.may(Permission.ADMIN)));
    }

    private boolean isHead() {
      return http.method().equals(HttpMethods.HEAD);
    }

    HttpResponse error(Throwable failure) {
      return S3Exception.causing(failure)
          .orElseGet(
              () -> {
                LOG.error("Request {} failed unexpectedly", id.text(), failure);
                return S3Error.INTERNAL_ERROR.exception(
                    "Internal error; see the node's log. If this was a write, its outcome is unknown.");
              })
          .reply(id.text());
    }

    CompletionStage<HttpResponse> finish(HttpResponse reply) {
      metrics.count(method, route, reply, System.nanoTime() - begin);
      Tracing.end(span, reply);
      HttpResponse named = reply.addHeader(RawHeader.create("x-amz-request-id", id.text()));
      HttpResponse complete =
          isHead() && named.getHeader("Content-Length").isEmpty()
              ? VerbatimHeader.withLength(named)
              : named;
      return body.filter(VerifiedBody::isRead).isPresent()
          ? CompletableFuture.completedFuture(complete)
          : uploads.drain(http).thenApply(drained -> complete);
    }
  }
}
