package dev.ringo.http.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import dev.ringo.http.auth.AccessKeys;
import dev.ringo.http.auth.Credentials;
import dev.ringo.http.exchange.AccessRecord;
import dev.ringo.http.exchange.Age;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.RequestId;
import dev.ringo.http.exchange.Uploads;
import dev.ringo.http.management.BucketMetrics;
import dev.ringo.http.s3.exchange.S3Error;
import dev.ringo.http.s3.exchange.S3Exception;
import dev.ringo.http.s3.exchange.S3Operation;
import dev.ringo.http.s3.exchange.S3Request;
import dev.ringo.http.s3.signing.RequestHead;
import dev.ringo.http.s3.signing.SignatureV4;
import dev.ringo.http.s3.signing.VerifiedBody;
import dev.ringo.objects.VersionId;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;

/**
 * Serves the S3 operations on the gateway's port to callers with a token, such as the console and
 * {@code ringo import}.
 *
 * @param port the S3 port, to which share links lead
 */
record S3Bridge(
    TokenShares shares,
    AccessKeys keys,
    BucketMetrics metrics,
    Optional<Integer> port,
    boolean isTls) {

  /** The parameters that stand for headers, which a browser sends only in Latin-1. */
  private static final List<String> CONTENT_HEADERS =
      List.of(
          "cache-control",
          "content-disposition",
          "content-encoding",
          "content-language",
          "content-type",
          "expires");

  private static final Pattern ENDPOINT =
      Pattern.compile("https?://([-\\w.]+|\\[[\\p{XDigit}:]+])(:\\d{1,5})?");

  Operation of(Call call) {
    // No link, frame or script element can send it, so an object never runs in the console's
    // origin.
    if (call.header("Ringo-Command").filter("s3"::equals).isEmpty()) {
      return Operation.reply(
          ErrorCode.BAD_PARAMETER.reply("This path needs the header 'Ringo-Command: s3'."));
    }
    String id = RequestId.of(call.request()).text();
    return (Operation.OnBody)
        () ->
            completedFuture(call)
                .thenCompose(any -> serve(call, id))
                .exceptionally(failure -> S3Exception.replyFor(failure, id))
                // Neither may a browser find it in its cache.
                .thenApply(
                    reply ->
                        reply
                            .removeHeader("Content-Security-Policy")
                            .removeHeader("X-Content-Type-Options")
                            .addHeader(RawHeader.create("Vary", "*")));
  }

  private CompletionStage<HttpResponse> serve(Call call, String id) {
    RequestHead head = headOf(call);
    AccessRecord.of(call.request()).ifPresent(it -> S3Logging.describe(head, List.of(), it));
    Uploads uploads = shares.of(call.caller().name()).uploads();
    VerifiedBody body =
        new VerifiedBody(uploads, call.request(), head.effectiveHeaders(), Optional::empty);
    return completedFuture(head)
        .thenCompose(any -> execute(call, head.toRequest(List.of(), call.caller(), body), head, id))
        .exceptionally(failure -> S3Exception.replyFor(failure, id))
        .thenCompose(
            reply ->
                body.isRead()
                    ? completedFuture(reply)
                    : uploads.drain(call.request()).thenApply(drained -> reply));
  }

  private CompletionStage<HttpResponse> execute(
      Call call, S3Request request, RequestHead head, String id) {
    S3Operation operation = shares.of(call.caller().name()).s3().route(request);
    metrics.count(request.bucket(), request.isRead());
    AccessRecord.of(call.request()).ifPresent(it -> S3Logging.describe(request, operation, it));
    if (!operation.allows(request)) {
      throw request.denied(operation.permission().orElseThrow());
    }
    if (operation.name().equals("GetObject") && request.parameter("share").isPresent()) {
      return share(operation, request, head, id);
    }
    return operation
        .run(request, id)
        .whenComplete((reply, never) -> keys.audit(request, operation, reply));
  }

  private static RequestHead headOf(Call call) {
    HttpRequest request = call.request();
    String target = call.target();
    RequestHead line =
        RequestHead.parse(
            "%s %s HTTP/1.1\n\n"
                .formatted(request.method().value(), target.substring(Call.S3.length())));
    Map<String, String> parameters = new HashMap<>(line.parameters());
    Map<String, String> headers = new HashMap<>();
    request
        .getHeaders()
        .forEach(
            it ->
                headers.merge(it.lowercaseName(), it.value(), (first, next) -> first + "," + next));
    CONTENT_HEADERS.forEach(
        name -> headers.compute(name, (same, header) -> parameters.remove(name)));
    request
        .entity()
        .getContentLengthOption()
        .ifPresentOrElse(
            length -> headers.put("content-length", Long.toString(length)),
            () -> headers.put("transfer-encoding", "chunked"));
    return new RequestHead(line.method(), line.rawPath(), line.path(), parameters, headers);
  }

  /**
   * Replies with a link. The next put without versioning becomes the version "null" in its turn, so
   * a link to that one names the id of its entry instead, which reads nothing once it is replaced.
   */
  private CompletionStage<HttpResponse> share(
      S3Operation get, S3Request request, RequestHead head, String id) {
    Optional<String> version = request.parameter("versionId");
    if (!version.equals(Optional.of(VersionId.NULL.toString()))) {
      return completedFuture(link(request, head, version));
    }
    return get.run(request.withMethod("HEAD"), id)
        .thenApply(
            reply ->
                reply
                    .getAttribute(S3Operation.READ_ENTRY)
                    .map(entry -> link(request, head, Optional.of(entry.toString())))
                    .orElse(reply));
  }

  private HttpResponse link(S3Request request, RequestHead head, Optional<String> version) {
    return Replies.ok(Map.of("url", presign(request, head, version))).addHeader(Replies.NO_STORE);
  }

  /** Returns a presigned URL with the caller's own access key. */
  private String presign(S3Request request, RequestHead head, Optional<String> version) {
    Duration validity =
        request
            .parameter("share")
            .flatMap(Age::parse)
            .filter(it -> it.compareTo(SignatureV4.MAX_VALIDITY) <= 0)
            .orElseThrow(
                () ->
                    S3Error.INVALID_ARGUMENT.exception(
                        "share must be a time of up to 7d, such as 12h."));
    String endpoint =
        request
            .parameter("endpoint")
            .or(
                () ->
                    port.map(
                        number ->
                            (isTls ? "https://" : "http://") + head.hostName() + ":" + number))
            .orElseThrow(
                () ->
                    S3Error.INVALID_REQUEST.exception(
                        "Links lead to the S3 port, which is off. Start the node with --s3-port."));
    if (!ENDPOINT.matcher(endpoint).matches()) {
      throw S3Error.INVALID_ARGUMENT.exception(
          "The endpoint must have the form https://HOST:PORT.");
    }
    Credentials key =
        keys.areRequired()
            ? keys.credentialsOf(request.caller())
                .orElseThrow(
                    () ->
                        S3Error.INVALID_REQUEST.exception(
                            "Links need access keys. Set ringo.http.s3.master-key-file on all nodes."))
            : new Credentials("any", "any", Optional.empty());
    // Browsers send the host in lower case, and omit a default port.
    URI origin =
        URI.create(
            endpoint
                .toLowerCase(Locale.ROOT)
                .replaceFirst(endpoint.startsWith("https") ? ":443$" : ":80$", ""));
    Map<String, String> parameters = new HashMap<>();
    version.ifPresent(id -> parameters.put("versionId", id));
    key.sessionToken().ifPresent(token -> parameters.put("X-Amz-Security-Token", token));
    return SignatureV4.presign(
        origin, head.path(), parameters, key.keyId(), key.secret(), validity);
  }
}
