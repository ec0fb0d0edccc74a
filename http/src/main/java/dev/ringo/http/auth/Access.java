package dev.ringo.http.auth;

import akka.NotUsed;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.http.javadsl.model.headers.RawRequestURI;
import akka.stream.javadsl.Flow;
import akka.util.ByteString;
import dev.ringo.client.FetchResult.NotFetched;
import dev.ringo.client.FetchResult.Present;
import dev.ringo.client.FetchResult;
import dev.ringo.http.exchange.Call;
import dev.ringo.http.exchange.Caller;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Operation;
import dev.ringo.http.exchange.Replies;
import dev.ringo.http.exchange.RequiredRight;
import dev.ringo.http.exchange.Right;
import dev.ringo.http.exchange.Route;
import dev.ringo.http.exchange.Timeouts;
import java.time.Duration;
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
 * The check of each request before its body is read: its token, and the token's rights and limits.
 * Also logs the writes of administrators.
 */
public record Access(Tokens tokens) {

  private static final Logger AUDIT = LoggerFactory.getLogger("ringo.audit");

  private static final Pattern BEARER = Pattern.compile("Bearer +(\\S+)", Pattern.CASE_INSENSITIVE);

  private static final HttpHeader CHALLENGE = RawHeader.create("WWW-Authenticate", "Bearer");

  private static final HttpResponse NO_TOKEN =
      unauthorized("A token is required: Authorization: Bearer TOKEN.");

  private static final HttpResponse WRONG_TOKEN =
      unauthorized("This token is invalid or has been revoked.");

  private static final HttpResponse EXPIRED = unauthorized("This token has expired.");

  private static final HttpResponse OFF =
      ErrorCode.NO_SUCH_TABLE.reply("Tokens are off (ringo.http.tokens).");

  private static final HttpResponse UNDECIDED =
      ErrorCode.UNAVAILABLE.reply(
          "This node has just started and does not know yet whether tokens are enabled.");

  private static HttpResponse unauthorized(String message) {
    return ErrorCode.UNAUTHORIZED.reply(message).addHeader(CHALLENGE);
  }

  private static Operation refuse(Call call, HttpResponse reply) {
    return Operation.reply(call.isGet() ? reply : Replies.notStored(reply));
  }

  /** Returns the operation for a call, or one that refuses the call. */
  public CompletionStage<Operation> admit(Call call, Function<Call, Operation> asked) {
    RequiredRight named = call.route().need(call);
    boolean isProbe = call.route() == Route.READY;
    if ((named.token() || isProbe) && !tokens.isDecided()) {
      Function<Timeouts, Duration> usual = call.isGet() ? Timeouts::get : Timeouts::put;
      return tokens
          .awaitDecision(call.timeout(isProbe ? Timeouts::monitoring : usual))
          .thenCompose(
              isDecided ->
                  isDecided
                      ? admit(call, asked)
                      : CompletableFuture.completedFuture(refuse(call, UNDECIDED)));
    }
    Optional<String> own = named.name().flatMap(Route::pathToOwn);
    boolean isBackup = own.filter(Call.TOKENS::equals).isPresent() && isBackup(call);
    boolean isAtItsPath = own.filter(call.path()::startsWith).isPresent();
    // A table of which most copies are lost cannot be used until it is deleted.
    boolean isDeletion = call.route() == Route.TABLE && call.is(HttpMethods.DELETE);
    if (own.isPresent() && !isBackup && !isAtItsPath && !isDeletion) {
      String message =
          "'%s' is a system table: use %s.".formatted(named.name().get(), own.get());
      return CompletableFuture.completedFuture(refuse(call, ErrorCode.FORBIDDEN.reply(message)));
    } else if (isBackup && !tokens.areOn()) {
      return CompletableFuture.completedFuture(refuse(call, OFF));
    }
    RequiredRight need = own.isPresent() ? RequiredRight.forAll(Right.ADMIN) : named;
    if (!need.token()) {
      return CompletableFuture.completedFuture(asked.apply(call));
    } else if (!tokens.areOn()) {
      return CompletableFuture.completedFuture(whileOff(call, asked));
    }
    Matcher bearer = BEARER.matcher(call.header("Authorization").orElse(""));
    return bearer.matches()
        ? tokens.find(bearer.group(1)).thenApply(found -> admit(call, need, found, asked))
        : CompletableFuture.completedFuture(refuse(call, NO_TOKEN));
  }

  /** Returns the operation for a call without a token. Its streams end when tokens come on. */
  private Operation whileOff(Call call, Function<Call, Operation> asked) {
    boolean isEndless =
        call.route() == Route.CLUSTER_EVENTS
            || call.parameters().flag("follow")
            || call.parameters().flag("watch");
    if (!isEndless && call.request().entity() instanceof HttpEntity.Strict) {
      return asked.apply(call);
    }
    LongConsumer check =
        size -> {
          if (tokens.areOn()) {
            throw new IllegalStateException("tokens are on now, and this request has none");
          }
        };
    return mapped(asked.apply(call.by(Caller.ANYBODY, check)), reply -> metered(reply, check));
  }

  /** Whether the call backs up the tokens, or restores a token that is missing. */
  private boolean isBackup(Call call) {
    return call.parameters().flag("backup")
        && (call.isGet() || call.header("If-None-Match").filter("*"::equals).isPresent());
  }

  private Operation admit(
      Call call,
      RequiredRight need,
      FetchResult<TokenHolder> found,
      Function<Call, Operation> asked) {
    if (found instanceof NotFetched<TokenHolder> failed) {
      return refuse(
          call,
          ErrorCode.UNAVAILABLE.reply(
              "This node does not know the token, and cannot look it up now: "
                  + failed.failure().message()
                  + "."));
    } else if (!(found instanceof Present<TokenHolder> present)) {
      return refuse(call, WRONG_TOKEN);
    } else {
      return admit(call, need, present.value(), asked);
    }
  }

  private Operation admit(
      Call call, RequiredRight need, TokenHolder holder, Function<Call, Operation> asked) {
    if (holder.isExpired()) {
      return refuse(call, EXPIRED);
    } else if (!need.isMetBy(holder)) {
      return refuse(
          call,
          ErrorCode.FORBIDDEN.reply(
              "The token '" + holder.name() + "' does not have the permission " + need + "."));
    }
    long now = System.nanoTime();
    long pause = Math.max(holder.requests().pause(now), holder.bytes().pause(now));
    if (pause > 0) {
      return refuse(
          call,
          ErrorCode.TOO_MANY_REQUESTS
              .reply("The token '" + holder.name() + "' has exceeded its rate limit.")
              .addHeader(RawHeader.create("Retry-After", Long.toString(pause))));
    }
    holder.requests().use(1, now);
    // A longer body is counted while it arrives, as it may be refused.
    boolean isHere = call.request().entity() instanceof HttpEntity.Strict;
    if (isHere) {
      holder.bytes().use(call.request().entity().getContentLengthOption().orElse(0), now);
    }
    Operation operation = asked.apply(call.by(holder, size -> meter(holder, isHere ? 0 : size)));
    return mapped(operation, reply -> answered(call, need, holder, reply));
  }

  private static Operation mapped(Operation operation, UnaryOperator<HttpResponse> change) {
    return new Operation() {
      @Override
      public CompletionStage<HttpResponse> answer() {
        return operation.answer().thenApply(change);
      }

      @Override
      public boolean takesBody() {
        return operation.takesBody();
      }
    };
  }

  /** Returns the URI of a request without its key, which the log would keep after an erasure. */
  private static String uriForLog(Call call) {
    return call.route() == Route.VALUES
        ? Call.DOMAINS + "/" + call.partsBehind(Call.DOMAINS + "/")[0] + "/..."
        : call.request().getHeader(RawRequestURI.class).map(RawRequestURI::uri).orElse("");
  }

  private HttpResponse answered(
      Call call, RequiredRight need, TokenHolder holder, HttpResponse reply) {
    // Deleted keys of tables are not logged: anyone who may delete many could flood the log.
    if (need.right().filter(Right.ADMIN::equals).isPresent() && !call.isGet()) {
      AUDIT.info(
          "{} {} {}{}: {}",
          holder.name(),
          call.request().method().value(),
          uriForLog(call),
          reply.getAttribute(Replies.AUDIT_DETAIL).map(detail -> " (" + detail + ")").orElse(""),
          reply.status().intValue());
    }
    OptionalLong length = reply.entity().getContentLengthOption();
    if (call.is(HttpMethods.HEAD)) {
      return reply;
    } else if (length.isPresent()) {
      holder.bytes().use(length.getAsLong(), System.nanoTime());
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

  private static HttpResponse metered(HttpResponse reply, LongConsumer meter) {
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

  /** Counts the bytes of a part, and throws if the token is no longer valid. */
  private void meter(TokenHolder holder, long size) {
    if (!tokens.isValid(holder)) {
      throw new IllegalStateException("the token " + holder.name() + " is no longer valid");
    }
    holder.bytes().use(size, System.nanoTime());
  }
}
