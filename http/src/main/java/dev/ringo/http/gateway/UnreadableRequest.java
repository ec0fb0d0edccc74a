package dev.ringo.http.gateway;

import akka.event.LoggingAdapter;
import akka.http.ParsingErrorHandler;
import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import akka.http.scaladsl.model.ErrorInfo;
import akka.http.scaladsl.model.StatusCode;
import akka.http.scaladsl.settings.ServerSettings;
import dev.ringo.http.exchange.ErrorCode;
import dev.ringo.http.exchange.Replies;
import java.util.Arrays;
import java.util.Optional;

/** The replies to requests that Akka HTTP cannot parse. {@code reference.conf} names this class. */
public final class UnreadableRequest extends ParsingErrorHandler {

  private static final int URI_TOO_LONG = 414;
  private static final int NOT_IMPLEMENTED = 501;
  private static final String UNKNOWN_METHOD = "Unsupported HTTP method";
  private static final String WRONG_TARGET = "Illegal request-target";

  /** Text in Akka HTTP's error for a target with a broken percent-encoding. */
  private static final String HEX_DIGIT = "expected HEXDIG";

  @Override
  public HttpResponse handle(
      StatusCode status, ErrorInfo error, LoggingAdapter log, ServerSettings settings) {
    return Replies.notStored(reply(status, error, settings));
  }

  private static HttpResponse reply(StatusCode status, ErrorInfo error, ServerSettings settings) {
    if (status.intValue() == URI_TOO_LONG) {
      int limit = settings.parserSettings().maxUriLength();
      return ErrorCode.URI_TOO_LONG.reply(
          "The request target must not exceed "
              + limit
              + " bytes. Before percent-encoding, names are limited to 1024 bytes and keys to"
              + " 4096.");
    }
    Optional<Framing.Fault> fault =
        Arrays.stream(Framing.Fault.values())
            .filter(each -> each.name().equals(error.detail()))
            .findFirst();
    if (fault.filter(Framing.Fault.BUSY::equals).isPresent()) {
      return ErrorCode.BUSY.reply(fault.get().message);
    } else if (fault.isPresent()) {
      return ErrorCode.UNREADABLE.reply(StatusCodes.get(fault.get().status), fault.get().message);
    }
    if (status.intValue() == NOT_IMPLEMENTED && error.summary().startsWith(UNKNOWN_METHOD)) {
      return Replies.wrongMethod(HttpMethods.GET, HttpMethods.HEAD, HttpMethods.POST);
    }
    if (error.summary().startsWith(WRONG_TARGET) && error.summary().contains(HEX_DIGIT)) {
      return ErrorCode.BAD_ESCAPE.reply(
          "In a path or parameter, '%' must be followed by two hex digits; encode a literal"
              + " '%' as %25.");
    }
    String message = error.summary().isEmpty() ? status.defaultMessage() : error.summary();
    return status.intValue() < StatusCodes.INTERNAL_SERVER_ERROR.intValue()
        ? ErrorCode.UNREADABLE.reply(status, message)
        : ErrorCode.UNREADABLE.reply(message);
  }
}
