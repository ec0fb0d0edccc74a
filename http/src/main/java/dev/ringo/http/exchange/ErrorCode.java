package dev.ringo.http.exchange;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCode;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.RawHeader;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** The errors that the Erlang gateway did not have. Replies are JSON with a code and a message. */
public enum ErrorCode {
  BAD_CONDITION(400),
  BAD_ESCAPE(400),
  BAD_IDEMPOTENCY_KEY(400),
  BAD_INVITATION(403),
  BAD_ITEM(400),
  BAD_KEY(400),
  BAD_METADATA(400),
  BAD_PARAMETER(400),
  BODY_CUT_OFF(400),
  BODY_TOO_SLOW(408),
  BUSY(503),
  CROSS_SITE(403),
  DAMAGED(503),
  DOMAIN_TOO_LONG(400),
  EXPIRED(410),
  FORBIDDEN(403),
  FULL(507),
  IDEMPOTENCY_KEY_REUSED(422),
  INCOMPLETE(503),
  INTERNAL(500),
  INVALID(400),
  IS_A_DOMAIN(409),
  IS_A_TABLE(409),
  KEY_EXISTS(412),
  LENGTH_REQUIRED(411),
  LOCKED(409),
  METHOD_NOT_ALLOWED(405),
  NO_NODES(503),
  NO_SUCH_DOMAIN(404),
  NO_SUCH_KEY(404),
  NO_SUCH_MEMBER(404),
  NO_SUCH_PATH(404),
  NO_SUCH_TABLE(404),
  NO_SUCH_TOKEN(404),

  /** The outcome of a write is unknown. Not 408, after which browsers repeat a request. */
  OUTCOME_UNKNOWN(504),
  QUOTA_EXCEEDED(409),
  RANGE_NOT_SATISFIABLE(416),

  /** An item of an ordered batch was not tried, because an earlier one has failed. */
  SKIPPED(424),
  TABLE_EXISTS(409),
  TIMEOUT(408),
  TOKEN_EXISTS(409),
  TOO_MANY_CONNECTIONS(503),
  TOO_MANY_REQUESTS(429),
  UNAUTHORIZED(401),
  UNAVAILABLE(503),
  UNREADABLE(400),
  UNSAFE_OPERATION(409),
  UNSUPPORTED_ENCODING(415),
  UNSUPPORTED_TYPE(415),
  URI_TOO_LONG(414),
  VALUE_TOO_LARGE(413),
  VERSION_CONFLICT(412),
  WRONG_HOST(421);

  private static final HttpHeader RETRY_AFTER = RawHeader.create("Retry-After", "1");

  private final int status;

  ErrorCode(int status) {
    this.status = status;
  }

  /** Returns the code in replies: the name in lower case with hyphens. It never changes. */
  public String code() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns 503 for a timeout: many clients resend a batch only after a 5xx. */
  int statusOfBatch() {
    return this == TIMEOUT ? UNAVAILABLE.status : status;
  }

  public HttpResponse reply(String message) {
    return reply(message, Map.of());
  }

  /** Returns the reply with a message, and with further fields. */
  public HttpResponse reply(String message, Map<String, ?> more) {
    return reply(StatusCodes.get(status), message, more);
  }

  public HttpResponse reply(StatusCode otherStatus, String message) {
    return reply(otherStatus, message, Map.of());
  }

  HttpResponse reply(StatusCode replyStatus, String message, Map<String, ?> more) {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("code", code());
    body.put("message", Excerpt.ofMessage(message));
    body.putAll(more);
    HttpResponse reply = Replies.json(replyStatus, body).addAttribute(AccessRecord.ERROR, code());
    return this == BUSY || this == TOO_MANY_CONNECTIONS ? reply.addHeader(RETRY_AFTER) : reply;
  }
}
