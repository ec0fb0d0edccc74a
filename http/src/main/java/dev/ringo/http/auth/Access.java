package dev.ringo.http.auth;

import akka.NotUsed;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.stream.javadsl.Flow;
import akka.util.ByteString;
import dev.ringo.http.exchange.AccessRecord;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Excerpt;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.exchange.Permission;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.RequiredPermission;
import dev.ringo.http.exchange.Route;
import dev.ringo.http.exchange.Timeouts;
import dev.ringo.ring.BuiltInTables;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authorizes each request before its body is read, by its token's permissions and rate limits. Also
 * writes the audit log of admin writes.
 */
public record Access(Tokens tokens) {

  static final Logger AUDIT = LoggerFactory.getLogger("ringo.audit");

  private static final String RESTORE_LEASES =
      Call.TABLES + "/" + BuiltInTables.BACKUPS + "/" + BuiltInTables.RESTORE_LEASE_PREFIX;
  private static final Pattern HELD_KEY = Pattern.compile("([?&](?:hold|release)=)[^&]*");

  private static final Pattern BEARER = Pattern.compile("Bearer +(\\S+)", Pattern.CASE_INSENSITIVE);

  private static final HttpHeader CHALLENGE = RawHeader.create("WWW-Authenticate", "Bearer");

  private static final HttpResponse NO_TOKEN =
      unauthorized("A token is required: Authorization: Bearer TOKEN.");

  private static final HttpResponse INVALID_TOKEN =
      unauthorized("This token is invalid or has been revoked.");

  private static final HttpResponse EXPIRED = unauthorized("This token has expired.");

  /** The shortest wait for the metadata log. Requests that diagnose it then use the saved image. */
  private static final Duration MIN_WAIT = Duration.ofSeconds(1);

  private static HttpResponse unauthorized(String message) {
    return ErrorCode.UNAUTHORIZED.reply(message).addHeader(CHALLENGE);
  }

  private static Operation refuse(Call call, HttpResponse reply) {
    return Operation.reply(call.isRead() ? reply : Replies.notStored(reply));
  }

  /** Returns the operation for a call, or one that refuses the call. */
  public CompletionStage<Operation> admit(Call call, Function<Call, Operation> dispatch) {
    RequiredPermission named = call.route().requiredPermission(call);
    if (!named.token() && call.route() != Route.READY) {
      return CompletableFuture.completedFuture(dispatch.apply(call));
    }
    return confirmTokens(call)
        .thenCompose(
            isConfirmed ->
                isConfirmed
                    ? authorize(call, named, dispatch)
                    : CompletableFuture.completedFuture(
                        refuse(call, ErrorCode.UNAVAILABLE.reply(Tokens.UNCONFIRMED))));
  }

  private CompletionStage<Boolean> confirmTokens(Call call) {
    return switch (call.route()) {
      case HEALTH, NODES, METRICS, CALLER ->
          tokens.confirm(MIN_WAIT).thenApply(any -> tokens.hasImage());
      case READY -> tokens.confirm(call.timeout(Timeouts::monitoring));
      default ->
          tokens.confirm(
              Collections.max(
                  List.of(MIN_WAIT, call.timeout(call.isRead() ? Timeouts::get : Timeouts::put))));
    };
  }

  private CompletionStage<Operation> authorize(
      Call call, RequiredPermission named, Function<Call, Operation> dispatch) {
    Optional<String> systemPath = named.name().flatMap(Route::systemTablePath);

    boolean isAtItsPath = systemPath.filter(call.path()::startsWith).isPresent();
    // A table that has lost all its replicas cannot be used until it is deleted.
    boolean isDeletion =
        call.route() == Route.TABLE
            && call.is(HttpMethods.DELETE)
            && !systemPath.equals(Optional.of(Call.TOKENS));
    if (systemPath.isPresent() && !isAtItsPath && !isDeletion) {
      String message =
          "'%s' is a system table: use %s.".formatted(named.name().get(), systemPath.get());
      return CompletableFuture.completedFuture(refuse(call, ErrorCode.FORBIDDEN.reply(message)));
    }
    RequiredPermission required =
        systemPath.isPresent() ? RequiredPermission.forAll(Permission.ADMIN) : named;
    if (!required.token()) {
      return CompletableFuture.completedFuture(dispatch.apply(call));
    } else if (!tokens.areEnabled()) {
      Operation operation = withoutTokens(call, dispatch);
      return CompletableFuture.completedFuture(
          isRestore(call) ? mapReply(operation, reply -> audit("-", call, reply)) : operation);
    }
    Matcher bearer = BEARER.matcher(call.header("Authorization").orElse(""));
    return bearer.matches()
        ? tokens.find(bearer.group(1)).thenApply(found -> admit(call, required, found, dispatch))
        : CompletableFuture.completedFuture(refuse(call, NO_TOKEN));
  }

  /** Returns the operation for a call without a token. Its streams end when tokens are enabled. */
  private Operation withoutTokens(Call call, Function<Call, Operation> dispatch) {
    if (!isEndless(call) && call.request().entity() instanceof HttpEntity.Strict) {
      return dispatch.apply(call);
    }
    LongConsumer check = size -> requireTokensOff();
    return mapReply(
        dispatch.apply(call.withCaller(Caller.UNRESTRICTED, check)),
        reply -> metered(reply, check));
  }

  /** Whether a call is a subscription, or a batch that can take new puts for ever. */
  private static boolean isEndless(Call call) {
    return call.route() == Route.CLUSTER_EVENTS
        || call.parameters().flag("follow")
        || call.parameters().flag("events")
        || call.parameters().flag("watch")
        || (call.isBatch() && call.request().entity().getContentLengthOption().isEmpty());
  }

  void requireTokensOff() {
    if (tokens.areEnabled()) {
      throw new IllegalStateException("tokens are on now, and this request has none");
    }
  }

  private Operation admit(
      Call call,
      RequiredPermission required,
      Tokens.Lookup found,
      Function<Call, Operation> dispatch) {
    return found
        .holder()
        .map(holder -> admit(call, required, holder, dispatch))
        .orElseGet(
            () ->
                refuse(
                    call,
                    found.isConclusive()
                        ? INVALID_TOKEN
                        : ErrorCode.UNAVAILABLE.reply(tokens.whyUnknown())));
  }

  private Operation admit(
      Call call,
      RequiredPermission required,
      TokenHolder holder,
      Function<Call, Operation> dispatch) {
    AccessRecord.of(call.request()).ifPresent(holder::describeIn);
    if (holder.isExpired()) {
      return refuse(call, EXPIRED);
    } else if (holder.hasPolicy()) {
      return refuse(
          call, ErrorCode.FORBIDDEN.reply("A session with a policy works only on the S3 port."));
    } else if (!required.isMetBy(holder)) {
      return refuse(
          call,
          ErrorCode.FORBIDDEN.reply(
              "The token '" + holder.name() + "' does not have the permission " + required + "."));
    }
    long retryAfter = holder.waitSeconds();
    if (retryAfter > 0) {
      return refuse(
          call,
          ErrorCode.TOO_MANY_REQUESTS
              .reply("The token '" + holder.name() + "' has exceeded its rate limit.")
              .addHeader(RawHeader.create("Retry-After", Long.toString(retryAfter))));
    }
    // A transfer may finish after its credentials have expired, but an endless call may not.
    LongConsumer meter = charge(holder, call.request());
    LongConsumer expiry = size -> holder.requireUnexpired();
    Operation operation =
        isEndless(call)
            ? mapReply(
                dispatch.apply(call.withCaller(holder, expiry.andThen(meter))),
                reply -> metered(reply, expiry))
            : dispatch.apply(call.withCaller(holder, meter));
    return mapReply(operation, reply -> onReply(call, required, holder, reply));
  }

  /** Counts a request towards its token's rate limits, and returns the meter for its body. */
  LongConsumer charge(TokenHolder holder, HttpRequest request) {
    long now = System.nanoTime();
    holder.requests().consume(1, now);
    // A streamed body is metered as it arrives, because it may be rejected.
    boolean isStrict = request.entity() instanceof HttpEntity.Strict;
    if (isStrict) {
      holder.bytes().consume(request.entity().getContentLengthOption().orElse(0), now);
    }
    return size -> meter(holder, isStrict ? 0 : size);
  }

  private static Operation mapReply(Operation operation, UnaryOperator<HttpResponse> change) {
    return new Operation() {
      @Override
      public CompletionStage<HttpResponse> execute() {
        return operation.execute().thenApply(change);
      }

      @Override
      public boolean readsBody() {
        return operation.readsBody();
      }
    };
  }

  /** Returns the URI of a request without its key, which the log would keep after an erasure. */
  private static String uriForLog(Call call) {
    return call.route() == Route.VALUES || call.route() == Route.VERSIONS
        ? call.dataPrefix()
            + "/"
            + call.partsAfter(call.dataPrefix() + "/")[0]
            + "/..."
            + (isRestore(call) ? "?" + Call.RESTORE : "")
        : Excerpt.ofMessage(HELD_KEY.matcher(call.target()).replaceAll("$1..."));
  }

  private static boolean isRestore(Call call) {
    return (call.is(HttpMethods.POST) || call.is(HttpMethods.PUT))
        && call.parameters().flag(Call.RESTORE);
  }

  /** Logs a request and its outcome, and returns the reply. */
  private static HttpResponse audit(String caller, Call call, HttpResponse reply) {
    AUDIT.info(
        "{} {} {}{}: {}",
        caller,
        call.request().method().value(),
        uriForLog(call),
        reply.getAttribute(Replies.AUDIT_DETAIL).map(detail -> " (" + detail + ")").orElse(""),
        reply.status().intValue());
    return reply;
  }

  private HttpResponse onReply(
      Call call, RequiredPermission required, TokenHolder holder, HttpResponse reply) {
    // Deleted keys of tables are not logged: anyone who may delete many could flood the log.
    // Nor are the entries of a mirror, whose URIs may have keys, or the leases of restores, which
    // are renewed twice a second.
    boolean isMirrored =
        call.route() == Route.MIRROR && call.partsAfter(Call.MIRROR + "/")[1].equals("entries");
    if (required.permission().filter(Permission.ADMIN::equals).isPresent()
        && !call.isRead()
        && !isMirrored
        && !call.path().startsWith(RESTORE_LEASES)) {
      audit(holder.auditName(), call, reply);
    }
    return call.is(HttpMethods.HEAD) ? reply : chargeReply(holder, reply);
  }

  /** Counts a reply towards its token's rate limit. Its body ends if the token is revoked. */
  HttpResponse chargeReply(TokenHolder holder, HttpResponse reply) {
    OptionalLong length = reply.entity().getContentLengthOption();
    if (length.isPresent()) {
      holder.bytes().consume(length.getAsLong(), System.nanoTime());
    }
    if (reply.entity() instanceof HttpEntity.Default body) {
      return reply.withEntity(
          HttpEntities.create(
              body.getContentType(),
              length.getAsLong(),
              body.getDataBytes().via(metered(size -> meter(holder, 0)))));
    }
    return metered(reply, size -> meter(holder, size));
  }

  static HttpResponse metered(HttpResponse reply, LongConsumer meter) {
    return reply.entity() instanceof HttpEntity.Chunked
        ? reply.transformEntityDataBytes(metered(meter))
        : reply;
  }

  private static Flow<ByteString, ByteString, NotUsed> metered(LongConsumer meter) {
    return Flow.<ByteString>create()
        .map(
            part -> {
              meter.accept(part.size());
              return part;
            });
  }

  /** Counts the bytes of a part, and throws if the token has been revoked. */
  private void meter(TokenHolder holder, long size) {
    if (!tokens.isUnrevoked(holder)) {
      throw new IllegalStateException("the token " + holder.name() + " is no longer valid");
    }
    holder.bytes().consume(size, System.nanoTime());
  }
}
